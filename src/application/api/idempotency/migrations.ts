import type { Migrations } from '../../../storage/database/index.ts';

export const idempotencyMigrations: Migrations = [
  [
    `CREATE TABLE holdfast_idempotency (service TEXT NOT NULL, id TEXT NOT NULL, fingerprint TEXT NOT NULL,
      created BIGINT NOT NULL, response TEXT, PRIMARY KEY (service, id))`,
    'CREATE INDEX holdfast_idempotency_created ON holdfast_idempotency (service, created)',
  ],
];
