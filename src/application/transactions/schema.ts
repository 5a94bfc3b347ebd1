import { createHash } from 'node:crypto';
import type { Migrations } from '../../storage/database/index.ts';

/**
 * Returns the prefix of a service's tables. Services may share a PostgreSQL database, where identifiers have
 * at most 63 characters.
 */
export function transactionTablePrefix(service: string): string {
  const hash = (): string => createHash('sha256').update(service).digest('hex').slice(0, 8);
  const name = service.length <= 30 ? service : `${service.slice(0, 22)}_${hash()}`;
  return `holdfast_${name.replace(/\W/g, '_')}`;
}

/**
 * The columns by which an application lists its sagas. 0.12.0 and earlier releases do not write them:
 * their new rows have an empty `name`, and their updates leave `listed` behind, the version that `signal`
 * describes. `grp` is empty for a saga without a group.
 */
const listColumnsSql = (table: string): string[] => [
  ...[
    "name TEXT NOT NULL DEFAULT ''",
    "grp TEXT NOT NULL DEFAULT ''",
    'signal TEXT',
    'listed BIGINT NOT NULL DEFAULT 0',
  ].map((column) => `ALTER TABLE ${table} ADD COLUMN ${column}`),
  `CREATE INDEX ${table}_list ON ${table} (name, state, grp, created, id)`,
  `CREATE INDEX ${table}_signal ON ${table} (name, signal, grp, created, id) WHERE ${hasCurrentSignalSql}`,
  `CREATE INDEX ${table}_stale ON ${table} (name, grp, created, id) WHERE ${mayHaveStaleSignalSql}`,
];

export const hasCurrentSignalSql = 'signal IS NOT NULL AND listed = version';
/** The concatenation keeps SQLite from choosing the index of all sagas by state. */
export const mayHaveStaleSignalSql = "state || '' = 'waiting' AND listed <> version";

/** `data` is the whole record as JSON. The other columns repeat what queries need. */
export const coordinatorMigrations = (prefix: string): Migrations => [
  [
    `CREATE TABLE ${prefix}_log (id TEXT PRIMARY KEY, key TEXT, created BIGINT NOT NULL,
      version BIGINT NOT NULL, state TEXT NOT NULL, due BIGINT, finished BIGINT, data TEXT NOT NULL)`,
    `CREATE UNIQUE INDEX ${prefix}_log_key ON ${prefix}_log (key) WHERE key IS NOT NULL`,
    `CREATE INDEX ${prefix}_log_created ON ${prefix}_log (created)`,
    `CREATE INDEX ${prefix}_log_due ON ${prefix}_log (due) WHERE due IS NOT NULL`,
    `CREATE INDEX ${prefix}_log_finished ON ${prefix}_log (finished) WHERE finished IS NOT NULL`,
    `CREATE INDEX ${prefix}_log_stuck ON ${prefix}_log (created) WHERE state = 'stuck'`,
    `CREATE TABLE ${prefix}_log_identity (one INTEGER PRIMARY KEY, id TEXT NOT NULL)`,
  ],
  listColumnsSql(`${prefix}_log`),
];

/**
 * Child sagas have their own table, so that a release that does not support them neither runs nor removes
 * them. In both tables `key` is the id of the outermost saga, and the row is removed together with that saga.
 */
export const childSagaMigrations = (prefix: string): Migrations => [
  [
    `CREATE TABLE ${prefix}__child_log (id TEXT PRIMARY KEY, key TEXT, created BIGINT NOT NULL,
      version BIGINT NOT NULL, state TEXT NOT NULL, due BIGINT, finished BIGINT, data TEXT NOT NULL)`,
    `CREATE INDEX ${prefix}__child_key ON ${prefix}__child_log (key)`,
    `CREATE INDEX ${prefix}__child_due ON ${prefix}__child_log (due) WHERE due IS NOT NULL`,
    `CREATE INDEX ${prefix}__child_stuck ON ${prefix}__child_log (created) WHERE state = 'stuck'`,
    `CREATE TABLE ${prefix}_families (id TEXT PRIMARY KEY, key TEXT NOT NULL, data TEXT NOT NULL)`,
    `CREATE INDEX ${prefix}_families_key ON ${prefix}_families (key)`,
  ],
  listColumnsSql(`${prefix}__child_log`),
];

/** `due` is when the participant next queries the coordinator about the transaction. */
export const participantMigrations = (prefix: string): Migrations => [
  [
    `CREATE TABLE ${prefix}_steps (id TEXT NOT NULL, step TEXT NOT NULL, state TEXT NOT NULL,
      due BIGINT NOT NULL, data TEXT NOT NULL, PRIMARY KEY (id, step))`,
    `CREATE INDEX ${prefix}_steps_due ON ${prefix}_steps (due)`,
    `CREATE TABLE ${prefix}_locks (key TEXT NOT NULL, id TEXT NOT NULL, step TEXT NOT NULL,
      since BIGINT NOT NULL, PRIMARY KEY (key, id, step))`,
  ],
];
