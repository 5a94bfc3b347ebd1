import { images } from '../limits.ts';
import { after, bash, confined, healthcheck, type Part, secretsVolume } from './container.ts';

const nodes = ['postgres-1', 'postgres-2', 'postgres-3'];
const hosts = nodes.map((name) => `${name}:5432`).join();

/**
 * A data folder is built under a temporary name, so that an interrupted first start is redone. postgres-1
 * creates the cluster only if the other volumes are empty too: a node that is down may be the primary.
 */
const start = `
export PGPASSWORD=$(cat /secrets/postgres-password)
if [ ! -d "$PGDATA" ]; then
  rm -rf "$PGDATA.new"
  if [ "$NODE" = postgres-1 ] && ! compgen -G '/others/*/cluster' > /dev/null; then
    initdb -D "$PGDATA.new" -U postgres -E UTF8 -k -A scram-sha-256 --pwfile=/secrets/postgres-password
    echo 'host all,replication all all scram-sha-256' >> "$PGDATA.new/pg_hba.conf"
  else
    until pg_basebackup -D "$PGDATA.new" -c fast -d "$PRIMARY"; do
      echo 'There is no primary to copy yet. If it is lost, promote a replica.'
      sleep 1
    done
    touch "$PGDATA.new/standby.signal"
  fi
  mv "$PGDATA.new" "$PGDATA"
fi
exec postgres -c listen_addresses="$HOST" -c unix_socket_directories=/tmp -c max_connections=500 \\
  -c cluster_name="$NODE" -c primary_conninfo="$PRIMARY" -c wal_keep_size=1GB \\
  -c synchronous_standby_names='ANY 1 (*)'
`;

/** It runs at every `up`, so it also adds the databases of new services and applies a new password. */
const setup = (databases: readonly string[]): string => `
export PGPASSWORD=$(cat /secrets/postgres-password)
psql -q -v ON_ERROR_STOP=1 -d "$PRIMARY" <<'SQL'
\\set password \`cat /secrets/database-password\`
SELECT 'CREATE ROLE app LOGIN IN ROLE pg_read_all_stats' WHERE to_regrole('app') IS NULL \\gexec
ALTER ROLE app PASSWORD :'password';
SELECT format('CREATE DATABASE %I OWNER app', name)
  FROM unnest('{${databases.join()}}'::text[]) name
  WHERE name NOT IN (SELECT datname FROM pg_database) \\gexec
SQL
`;

export const postgresUrl = (database: string): string =>
  `postgres://app:{secret:database-password}@${hosts}/${database}`;

/** A primary and two replicas. A commit waits for one replica. Promotion is left to the operator. */
export function postgresPart(databases: readonly string[]): Part {
  const environment = {
    HOST: '0.0.0.0',
    PGDATA: '/var/lib/postgresql/data/cluster',
    PRIMARY: `postgres://postgres@${hosts}/postgres?target_session_attrs=primary&connect_timeout=3`,
  };
  const shared = {
    image: images.postgres,
    user: 'postgres',
    ...confined(),
    shm_size: '256m',
    stop_signal: 'SIGINT',
    stop_grace_period: '60s',
    entrypoint: bash(start),
    healthcheck: healthcheck('pg_isready -qh /tmp -U postgres'),
    depends_on: after('completed_successfully', ['secrets']),
  };
  const [first, ...others] = nodes;
  const node = (name: string) => ({
    '<<': shared,
    environment: { ...environment, NODE: name },
    volumes: [
      `${name}:/var/lib/postgresql/data`,
      secretsVolume,
      ...(name === first ? others.map((other) => `${other}:/others/${other}:ro`) : []),
    ],
  });
  return {
    fragments: { 'x-postgres': shared },
    containers: {
      ...Object.fromEntries(nodes.map((name) => [name, node(name)])),
      'postgres-setup': {
        '<<': shared,
        restart: 'no',
        entrypoint: bash(setup(databases)),
        healthcheck: { disable: true },
        environment: { PRIMARY: environment.PRIMARY },
        volumes: [secretsVolume],
        depends_on: after('healthy', nodes),
      },
    },
  };
}
