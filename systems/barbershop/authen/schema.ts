import type { Generated, Migrations } from 'holdfast';
import type { LinkKind } from '../contracts/access.ts';
import type { ShopMode } from '../contracts/account-forms.ts';
import type { FailedMailTable } from '../mail/outbox.ts';
import type { UserType } from './core/fields.ts';

export interface AuthenTables {
  users: {
    id: Generated<number>;
    username: string;
    username_key: string | null;
    password: string;
    first_name: string;
    last_name: string;
    user_type: UserType;
    rating_tenths: Generated<number>;
    session: Generated<number>;
    /** Set only once it is verified. */
    email: string | null;
    /** 1 for a barber who has left, and for a demo user of a shop that became managed. */
    is_disabled: Generated<number>;
    /** 1 for a barber whom the owner has invited or reviewed. */
    is_approved: Generated<number>;
    /** The number of rated visits behind the last mean rating. */
    rating_count: Generated<number>;
    /** The language of their mails. */
    language: string | null;
    /** The ids of the relatives who have followed their last change of address, as JSON. */
    follower_ids: string | null;
  };
  shop: { id: number; mode: ShopMode; is_demo: number };
  links: {
    id: Generated<number>;
    token: string;
    kind: LinkKind;
    user_id: number | null;
    email: string | null;
    expires_at_ms: number;
  };
  /** `account` is a digest of the username, unless the row counts for all accounts. */
  sign_in_attempts: { subject: string; count: number; ends_at_ms: number; account: string | null };
  /** `digest` is that of the device's cookie, which works while `session` is the user's session number. */
  remembered_devices: { digest: string; user_id: number; session: number; signed_in_at_ms: number };
  /** An address that has yet to be told that its account has another one. */
  former_addresses: {
    id: Generated<number>;
    user_id: number;
    email: string;
    /** The names of the relatives who have left it with the account, as JSON. */
    follower_names: Generated<string>;
  };
  authen_failed_mails: FailedMailTable;
  signing_keys: { id: string; secret: string; created_at_ms: number };
  changes: { user_id: number; at_ms: number; until_ms: Generated<number> };
  deactivations: { user_id: number; transaction_id: string; erases_at_ms: number };
}

/** Each entry advances the schema by one version. Released entries must not change. */
export const migrations: Migrations<AuthenTables> = [
  [
    // A token is invalid unless its session number equals the `session` column.
    `CREATE TABLE users (
      id {id},
      username TEXT NOT NULL UNIQUE,
      password TEXT NOT NULL,
      first_name TEXT NOT NULL,
      last_name TEXT NOT NULL,
      user_type TEXT NOT NULL,
      rating_tenths INTEGER NOT NULL DEFAULT 0,
      session INTEGER NOT NULL DEFAULT 0
    )`,
    'CREATE INDEX users_by_type ON users (user_type, id)',
    // `subject`: a digest of the account, the address, or both.
    `CREATE TABLE sign_in_attempts (
      subject TEXT PRIMARY KEY,
      count INTEGER NOT NULL,
      ends_at_ms BIGINT NOT NULL
    )`,
    'CREATE INDEX sign_in_attempts_by_end ON sign_in_attempts (ends_at_ms)',
    'CREATE TABLE signing_keys (id TEXT PRIMARY KEY, secret TEXT NOT NULL, created_at_ms BIGINT NOT NULL)',
  ],
  // The latest change of each user, including deletions. Times are unique and increase with each change.
  ['CREATE TABLE changes (user_id INTEGER PRIMARY KEY, at_ms BIGINT NOT NULL UNIQUE)'],
  [
    // `until_ms` is the actual wall-clock time. `at_ms` never decreases, so it stays ahead of the clock after
    // a forward jump.
    'ALTER TABLE changes ADD COLUMN until_ms BIGINT NOT NULL DEFAULT 0',
    'UPDATE changes SET until_ms = at_ms',
  ],
  [
    // The column holds `canonicalUsername(username)`. It is not unique, because accounts created before this
    // column existed may share a key. In a row that an older release inserted, it is null until
    // `UserRepository.fillKeys` backfills it.
    'ALTER TABLE users ADD COLUMN username_key TEXT',
    'CREATE INDEX users_by_username_key ON users (username_key)',
  ],
  [
    // One row for each pending deletion, so that cancelling one does not undo another.
    `CREATE TABLE deactivations (
      user_id INTEGER NOT NULL,
      transaction_id TEXT NOT NULL,
      erases_at_ms BIGINT NOT NULL,
      PRIMARY KEY (user_id, transaction_id)
    )`,
  ],
  [
    'ALTER TABLE users ADD COLUMN email TEXT',
    'ALTER TABLE users ADD COLUMN is_disabled INTEGER NOT NULL DEFAULT 0',
    'ALTER TABLE users ADD COLUMN is_approved INTEGER NOT NULL DEFAULT 0',
    'ALTER TABLE users ADD COLUMN rating_count INTEGER NOT NULL DEFAULT 0',
    'CREATE INDEX users_by_email ON users (email)',
    'CREATE TABLE shop (id INTEGER PRIMARY KEY, mode TEXT NOT NULL, is_demo INTEGER NOT NULL)',
    // Existing data stays open. Every earlier release stored a signing key at its first start.
    `INSERT INTO shop (id, mode, is_demo) SELECT 1, 'open', 0
      WHERE EXISTS (SELECT 1 FROM signing_keys) OR EXISTS (SELECT 1 FROM users)`,
    `CREATE TABLE links (
      id {id},
      token TEXT NOT NULL UNIQUE,
      kind TEXT NOT NULL,
      user_id INTEGER,
      email TEXT,
      expires_at_ms BIGINT NOT NULL
    )`,
    `CREATE TABLE authen_quotas (
      subject TEXT PRIMARY KEY,
      count INTEGER NOT NULL,
      ends_at_ms BIGINT NOT NULL
    )`,
  ],
  [
    'ALTER TABLE sign_in_attempts ADD COLUMN account TEXT',
    `CREATE TABLE remembered_devices (
      digest TEXT PRIMARY KEY,
      user_id INTEGER NOT NULL,
      session INTEGER NOT NULL,
      signed_in_at_ms BIGINT NOT NULL
    )`,
    'CREATE INDEX remembered_devices_by_user ON remembered_devices (user_id)',
    `CREATE TABLE authen_failed_mails (
      id {id},
      job_id TEXT NOT NULL UNIQUE,
      request TEXT NOT NULL,
      person_id INTEGER,
      address TEXT NOT NULL,
      subject TEXT NOT NULL,
      problem TEXT NOT NULL,
      failed_at_ms BIGINT NOT NULL,
      state TEXT NOT NULL
    )`,
  ],
  ['ALTER TABLE users ADD COLUMN language TEXT'],
  [
    'CREATE TABLE former_addresses (id {id}, user_id INTEGER NOT NULL, email TEXT NOT NULL)',
    'ALTER TABLE authen_failed_mails ADD COLUMN problem_json TEXT',
  ],
  [
    'ALTER TABLE users ADD COLUMN follower_ids TEXT',
    "ALTER TABLE former_addresses ADD COLUMN follower_names TEXT NOT NULL DEFAULT '[]'",
  ],
];
