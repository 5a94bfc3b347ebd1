import { containerImages } from '../limits.ts';
import {
  bashCommand,
  type ComposeFragment,
  dependsOn,
  healthcheck,
  secretsVolume,
  unprivilegedContainerSettings,
} from './container.ts';

const nodes = ['postgres-1', 'postgres-2', 'postgres-3'];
const hosts = nodes.map((name) => `${name}:5432`).join();
/**
 * A replica's WAL receiver ignores `connect_timeout`. Without the TCP timeouts it waits for minutes on a
 * primary that has vanished, and a promoted replica cannot commit until this replica follows it.
 */
const timeouts = 'connect_timeout=3&tcp_user_timeout=5000&keepalives_idle=2&keepalives_interval=1';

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

/**
 * This script runs at every `up`, so it also adds the databases of new services and applies new passwords.
 * Earlier releases gave every database to the role `app`. That role loses its password, and becomes a member
 * of the new owners, so that an earlier Compose file works again.
 */
const setup = (databases: readonly string[]): string => `
export PGPASSWORD=$(cat /secrets/postgres-password)
sql() {
  psql -q -v ON_ERROR_STOP=1 -v name=$name -v role=app_$name -d "\${PRIMARY/postgres\\?/$1?}"
}
names="${databases.join(' ')}"
earlier=$(psql -Atd "$PRIMARY" \\
  -c "SELECT datname FROM pg_database WHERE datdba = to_regrole('app')")
for name in $earlier $names; do sql postgres <<'SQL'
SET client_min_messages = warning;
SELECT format('CREATE ROLE %I IN ROLE pg_read_all_stats', :'role')
  WHERE to_regrole(quote_ident(:'role')) IS NULL \\gexec
SELECT format('CREATE DATABASE %I', :'name')
  WHERE :'name' NOT IN (SELECT datname FROM pg_database) \\gexec
ALTER DATABASE :"name" OWNER TO :"role";
REVOKE ALL ON DATABASE :"name", postgres, template1 FROM PUBLIC;
SELECT format('GRANT %I TO app', :'role'), 'ALTER ROLE app PASSWORD NULL'
  WHERE to_regrole('app') IS NOT NULL \\gexec
SQL
done
for name in $names; do sql $name <<'SQL'
\\set password \`cat /secrets/database-password.:name\`
ALTER ROLE :"role" LOGIN PASSWORD :'password';
SELECT format('REASSIGN OWNED BY app TO %I', :'role') WHERE to_regrole('app') IS NOT NULL \\gexec
SQL
done
`;

export const databaseSecretName = (database: string): string => `database-password.${database}`;

export const postgresUrl = (database: string): string =>
  `postgres://app_${database}:{secret:${databaseSecretName(database)}}@${hosts}/${database}`;

const owner = 'postgres.cluster';

/** A primary and two replicas. A commit waits for one replica. Promotion is left to the operator. */
export function postgresComposeFragment(databases: readonly string[]): ComposeFragment {
  const environment = {
    HOST: '0.0.0.0',
    PGDATA: '/var/lib/postgresql/data/cluster',
    PRIMARY: `postgres://postgres@${hosts}/postgres?target_session_attrs=primary&${timeouts}`,
  };
  const shared = {
    image: containerImages.postgres,
    user: 'postgres',
    ...unprivilegedContainerSettings(),
    shm_size: '256m',
    stop_signal: 'SIGINT',
    stop_grace_period: '60s',
    entrypoint: bashCommand(start),
    healthcheck: healthcheck('pg_isready -qh /tmp -U postgres'),
    depends_on: dependsOn('completed_successfully', ['secrets']),
  };
  const [first, ...others] = nodes;
  const node = (name: string) => ({
    '<<': shared,
    environment: { ...environment, NODE: name },
    volumes: [
      `${name}:/var/lib/postgresql/data`,
      secretsVolume(owner),
      ...(name === first ? others.map((other) => `${other}:/others/${other}:ro`) : []),
    ],
  });
  return {
    fragments: { 'x-postgres': shared },
    secrets: { [owner]: ['postgres-password', ...databases.map(databaseSecretName)] },
    containers: {
      ...Object.fromEntries(nodes.map((name) => [name, node(name)])),
      'postgres-setup': {
        '<<': shared,
        restart: 'no',
        entrypoint: bashCommand(setup(databases)),
        healthcheck: { disable: true },
        environment: { PRIMARY: environment.PRIMARY },
        volumes: [secretsVolume(owner)],
        depends_on: dependsOn('healthy', nodes),
      },
    },
  };
}
