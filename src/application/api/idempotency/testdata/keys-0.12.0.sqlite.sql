BEGIN TRANSACTION;
CREATE TABLE holdfast_idempotency (service TEXT NOT NULL, id TEXT NOT NULL, fingerprint TEXT NOT NULL,
      created BIGINT NOT NULL, response TEXT, PRIMARY KEY (service, id));
INSERT INTO "holdfast_idempotency" VALUES('invoices','["issue","ada","1"]','PWqRbobvupEFFU6pXdqNjaR98XPZMcI-ejRse6vYGj4',1799460480697,'{"status":200,"body":"acme 1 by 0.12.0","userDigest":"qKvsEfB2Q8mwKwdE1CygZPYC-JHJGEIWZzwYcAijJnI"}');
INSERT INTO "holdfast_idempotency" VALUES('invoices','["note","ada","one"]','PWqRbobvupEFFU6pXdqNjaR98XPZMcI-ejRse6vYGj4',1799460480756,'{"status":200,"body":"acme 1 by 0.12.0"}');
CREATE TABLE holdfast_migrations (service TEXT NOT NULL, version INTEGER NOT NULL,
      checksum TEXT NOT NULL, breaking INTEGER NOT NULL, PRIMARY KEY (service, version));
INSERT INTO "holdfast_migrations" VALUES('holdfast/api',1,'6282926bac1aab5e',0);
CREATE TABLE schema_versions (service TEXT PRIMARY KEY, version INTEGER);
INSERT INTO "schema_versions" VALUES('holdfast/api',1);
CREATE INDEX holdfast_idempotency_created ON holdfast_idempotency (service, created);
COMMIT;
