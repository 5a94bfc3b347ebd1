-- The database of testing/in-flight.ts, as 0.12.0 left it at a kill -9. Its times are in the past. Never rewrite it.
PRAGMA foreign_keys=OFF;
BEGIN TRANSACTION;
CREATE TABLE notes (what TEXT);
CREATE TABLE holdfast_migrations (service TEXT NOT NULL, version INTEGER NOT NULL,
      checksum TEXT NOT NULL, breaking INTEGER NOT NULL, PRIMARY KEY (service, version));
INSERT INTO holdfast_migrations VALUES('desk',1,'a3cc8c94e3ab1ffe',0);
INSERT INTO holdfast_migrations VALUES('holdfast/jobs',1,'dcc7a8c81e75baa8',0);
INSERT INTO holdfast_migrations VALUES('holdfast/jobs',2,'63255521c9331353',0);
CREATE TABLE schema_versions (service TEXT PRIMARY KEY, version INTEGER);
INSERT INTO schema_versions VALUES('desk',1);
INSERT INTO schema_versions VALUES('holdfast/jobs',2);
CREATE TABLE holdfast_jobs (id TEXT NOT NULL PRIMARY KEY, service TEXT NOT NULL, name TEXT NOT NULL, state TEXT NOT NULL,
        grp TEXT NOT NULL, rank INTEGER NOT NULL, due BIGINT NOT NULL, key TEXT,
        slot TEXT NOT NULL DEFAULT '', payload TEXT NOT NULL, trace TEXT, created BIGINT NOT NULL,
        attempts INTEGER NOT NULL DEFAULT 0, interruptions INTEGER NOT NULL DEFAULT 0, owner TEXT,
        cancelled INTEGER NOT NULL DEFAULT 0, error TEXT);
INSERT INTO holdfast_jobs VALUES('06330a23f12400cb2823066178289d','desk','hourly','running','',0,1704070806601,NULL,'06330a23f12400cb2823066178289d','1704070800000',NULL,1704070806601,0,0,'eae739c04532a468',0,NULL);
INSERT INTO holdfast_jobs VALUES('06330a24087800a40a317c9bef0590','desk','note','dead','a',0,1704070808094,NULL,'06330a24087800a40a317c9bef0590','{"org":"a","what":"dead"}',NULL,1704070808094,1,0,NULL,0,'Rejected.');
INSERT INTO holdfast_jobs VALUES('06330a2408d000d35cd5be4c650344','desk','note','delayed','a',0,1704070874053,NULL,'06330a2408d000d35cd5be4c650344','{"org":"a","what":"retrying"}',NULL,1704070808116,1,0,NULL,0,'Broken.');
INSERT INTO holdfast_jobs VALUES('06330a240908001ec4c17857959347','desk','note','delayed','b',-3,1704074408130,'later','','{"org":"b","what":"delayed"}',NULL,1704070808130,0,0,NULL,0,NULL);
INSERT INTO holdfast_jobs VALUES('06330a24097000384761eee108d653','desk','mail','running','',0,1704070808156,NULL,'06330a24097000384761eee108d653','{"org":"a","what":"running"}',NULL,1704070808156,0,0,'eae739c04532a468',0,NULL);
INSERT INTO holdfast_jobs VALUES('06330a2409900017b4e9324fc3326b','desk','mail','running','',0,1704070808164,'gone','06330a2409900017b4e9324fc3326b','{"org":"a","what":"cancelled"}',NULL,1704070808164,0,0,'eae739c04532a468',1,NULL);
INSERT INTO holdfast_jobs VALUES('06330a2421400010e2ec7b938ac57c','desk','mail','ready','',0,1704070809680,NULL,'','{"org":"b","what":"ready"}',NULL,1704070809680,0,0,NULL,0,NULL);
CREATE TABLE holdfast_job_queues (service TEXT NOT NULL, name TEXT NOT NULL, starts TEXT NOT NULL DEFAULT '[]', schedule TEXT,
        next BIGINT, fired BIGINT, contested BIGINT, PRIMARY KEY (service, name));
INSERT INTO holdfast_job_queues VALUES('desk','note','[]',NULL,NULL,NULL,NULL);
INSERT INTO holdfast_job_queues VALUES('desk','mail','[]',NULL,NULL,NULL,NULL);
INSERT INTO holdfast_job_queues VALUES('desk','hourly','[]','0 * * * * (Europe/Berlin)',1704074400000,1704070800000,NULL);
CREATE TABLE holdfast_job_members (service TEXT NOT NULL, member TEXT NOT NULL, beat BIGINT NOT NULL,
        PRIMARY KEY (service, member));
INSERT INTO holdfast_job_members VALUES('desk','eae739c04532a468',5);
CREATE INDEX holdfast_jobs_delayed ON holdfast_jobs (service, name, due) WHERE state = 'delayed';
CREATE INDEX holdfast_jobs_ready ON holdfast_jobs (service, name, grp, rank, due, id) WHERE state = 'ready';
CREATE INDEX holdfast_jobs_suspect ON holdfast_jobs (service, name, due) WHERE state = 'suspect';
CREATE INDEX holdfast_jobs_running ON holdfast_jobs (service, name) WHERE state = 'running';
CREATE INDEX holdfast_jobs_dead ON holdfast_jobs (service, name, id) WHERE state = 'dead';
CREATE UNIQUE INDEX holdfast_jobs_key ON holdfast_jobs (service, name, key, slot)
        WHERE key IS NOT NULL;
COMMIT;
