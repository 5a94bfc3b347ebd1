BEGIN TRANSACTION;
CREATE TABLE holdfast_event_cursors (service TEXT NOT NULL, consumer TEXT NOT NULL, part INTEGER NOT NULL, parts INTEGER NOT NULL, source TEXT NOT NULL,
        stream TEXT NOT NULL, position BIGINT NOT NULL, version BIGINT NOT NULL, mark TEXT NOT NULL DEFAULT '', lost BIGINT NOT NULL DEFAULT 0,
        PRIMARY KEY (service, consumer, part));
INSERT INTO "holdfast_event_cursors" VALUES('shop','book',0,1,'shop','88f7e573b2dc',1,1129971911426,'1:1799124270030879',0);
CREATE TABLE holdfast_event_logs (service TEXT PRIMARY KEY, stream TEXT NOT NULL,
        head BIGINT NOT NULL, trimmed BIGINT NOT NULL, stamped BIGINT NOT NULL DEFAULT 0, stamp BIGINT NOT NULL DEFAULT 0);
INSERT INTO "holdfast_event_logs" VALUES('shop','88f7e573b2dc',1,0,1,1799124270030879);
CREATE TABLE holdfast_event_members (service TEXT NOT NULL, consumer TEXT NOT NULL,
        member TEXT NOT NULL, expires BIGINT NOT NULL, PRIMARY KEY (service, consumer, member));
CREATE TABLE holdfast_event_parked (id INTEGER PRIMARY KEY AUTOINCREMENT, service TEXT NOT NULL, consumer TEXT NOT NULL, part INTEGER NOT NULL, key TEXT NOT NULL, event TEXT NOT NULL,
        state TEXT NOT NULL, attempts INTEGER NOT NULL, due BIGINT, error TEXT NOT NULL);
INSERT INTO "holdfast_event_parked" VALUES(1,'shop','book',0,'21ec65b4ef88f423a896e0c0-0','{"position":1,"name":"shop.placed","key":"21ec65b4ef88f423a896e0c0-0","payload":"transformed [[\"price\"]]\n{\"price\":1250}","trace":"00-c46ded2fbbc49b16bf0e3ae579adc563-101481607faf0492-00","created":1799124270014,"id":"21ec65b4ef88f423a896e0c0-0"}','retrying',2,1799124271435,'Paused.');
CREATE TABLE holdfast_event_readers (service TEXT NOT NULL, consumer TEXT NOT NULL, part INTEGER NOT NULL, position BIGINT NOT NULL,
        PRIMARY KEY (service, consumer, part));
INSERT INTO "holdfast_event_readers" VALUES('shop','shop/book',0,1);
CREATE TABLE holdfast_event_receipts (service TEXT NOT NULL, consumer TEXT NOT NULL,
      part INTEGER NOT NULL, oldest BIGINT NOT NULL, newest BIGINT NOT NULL, ids TEXT NOT NULL);
INSERT INTO "holdfast_event_receipts" VALUES('shop','book',0,1799124270014,1799124270014,'21ec65b4ef88f423a896e0c0-0');
CREATE TABLE holdfast_events (id INTEGER PRIMARY KEY AUTOINCREMENT, service TEXT NOT NULL, position BIGINT NOT NULL DEFAULT 0,
        name TEXT NOT NULL, key TEXT NOT NULL, hash INTEGER NOT NULL, payload TEXT NOT NULL, trace TEXT,
        created BIGINT NOT NULL, uid TEXT, stamp BIGINT);
INSERT INTO "holdfast_events" VALUES(1,'shop',1,'shop.placed','',139552816,'transformed [["price"]]
{"price":1250}','00-c46ded2fbbc49b16bf0e3ae579adc563-101481607faf0492-00',1799124270014,'21ec65b4ef88f423a896e0c0-0',1799124270030879);
CREATE TABLE holdfast_job_members (service TEXT NOT NULL, member TEXT NOT NULL, beat BIGINT NOT NULL,
        PRIMARY KEY (service, member));
CREATE TABLE holdfast_job_queues (service TEXT NOT NULL, name TEXT NOT NULL, starts TEXT NOT NULL DEFAULT '[]', schedule TEXT,
        next BIGINT, fired BIGINT, contested BIGINT, PRIMARY KEY (service, name));
INSERT INTO "holdfast_job_queues" VALUES('shop','ship','[]',NULL,NULL,NULL,NULL);
CREATE TABLE holdfast_jobs (id TEXT NOT NULL PRIMARY KEY, service TEXT NOT NULL, name TEXT NOT NULL, state TEXT NOT NULL,
        grp TEXT NOT NULL, rank INTEGER NOT NULL, due BIGINT NOT NULL, key TEXT,
        slot TEXT NOT NULL DEFAULT '', payload TEXT NOT NULL, trace TEXT, created BIGINT NOT NULL,
        attempts INTEGER NOT NULL DEFAULT 0, interruptions INTEGER NOT NULL DEFAULT 0, owner TEXT,
        cancelled INTEGER NOT NULL DEFAULT 0, error TEXT);
INSERT INTO "holdfast_jobs" VALUES('068b90a6ef00007753803e2c848553','shop','ship','delayed','',0,1799124271092,NULL,'068b90a6ef00007753803e2c848553','transformed [["price"]]
{"price":1250}','00-c46ded2fbbc49b16bf0e3ae579adc563-101481607faf0492-00',1799124270016,1,0,NULL,0,'Paused.');
CREATE TABLE holdfast_migrations (service TEXT NOT NULL, version INTEGER NOT NULL,
      checksum TEXT NOT NULL, breaking INTEGER NOT NULL, PRIMARY KEY (service, version));
INSERT INTO "holdfast_migrations" VALUES('shop',1,'09d6ce69404b03ed',0);
INSERT INTO "holdfast_migrations" VALUES('shop',2,'ddafb4743a8e39ea',0);
INSERT INTO "holdfast_migrations" VALUES('shop/coordinator',1,'c9c73c993218b08d',0);
INSERT INTO "holdfast_migrations" VALUES('shop/coordinator/children',1,'a68f847ed03537fe',0);
INSERT INTO "holdfast_migrations" VALUES('holdfast/jobs',1,'dcc7a8c81e75baa8',0);
INSERT INTO "holdfast_migrations" VALUES('holdfast/jobs',2,'63255521c9331353',0);
INSERT INTO "holdfast_migrations" VALUES('holdfast/events',1,'8757621532a3883f',0);
INSERT INTO "holdfast_migrations" VALUES('holdfast/events/marks',1,'05f19955773cd152',0);
CREATE TABLE holdfast_shop__child_log (id TEXT PRIMARY KEY, key TEXT, created BIGINT NOT NULL,
      version BIGINT NOT NULL, state TEXT NOT NULL, due BIGINT, finished BIGINT, data TEXT NOT NULL);
INSERT INTO "holdfast_shop__child_log" VALUES('084e4045cdbe1f8fb5bc3aae3da6ce5f','3a2e806b9bbf174d4a221f46f731d856',1799124270047,4,'waiting',NULL,NULL,'{"id":"084e4045cdbe1f8fb5bc3aae3da6ce5f","input":{"price":1250},"inputTransforms":{"fields":{"price":{"own":[1082481239]}}},"traceparent":"00-c46ded2fbbc49b16bf0e3ae579adc563-101481607faf0492-00","name":"deposit","kind":"saga","createdMs":1799124270047,"updatedMs":1799124270057,"dueMs":null,"version":4,"epoch":270054,"isLeased":false,"failures":0,"steps":[{"name":"announce","kind":"local","state":"done","attempts":1,"result":[{"numInsertedOrUpdatedRows":1}],"hasEffect":true},{"name":"go","kind":"signal","state":"waiting","attempts":1,"untilMs":null},{"name":"note","kind":"local","state":"pending","attempts":0,"isFinal":true}],"parent":{"id":"3a2e806b9bbf174d4a221f46f731d856","rootId":"3a2e806b9bbf174d4a221f46f731d856","familyId":"820237b8c0058b61ff866750b38f49ad","position":0,"isPivotGranted":false,"mustSucceed":false}}');
CREATE TABLE holdfast_shop_families (id TEXT PRIMARY KEY, key TEXT NOT NULL, data TEXT NOT NULL);
INSERT INTO "holdfast_shop_families" VALUES('820237b8c0058b61ff866750b38f49ad','3a2e806b9bbf174d4a221f46f731d856','{"id":"820237b8c0058b61ff866750b38f49ad","parentId":"3a2e806b9bbf174d4a221f46f731d856","concurrency":1,"collectsFailures":false,"total":1,"startedCount":1,"committedCount":0,"failedCount":0,"active":[0],"pivotHolders":[],"isIrreversible":false}');
CREATE TABLE holdfast_shop_log (id TEXT PRIMARY KEY, key TEXT, created BIGINT NOT NULL,
      version BIGINT NOT NULL, state TEXT NOT NULL, due BIGINT, finished BIGINT, data TEXT NOT NULL);
INSERT INTO "holdfast_shop_log" VALUES('3a2e806b9bbf174d4a221f46f731d856',NULL,1799124270022,3,'waiting',NULL,NULL,'{"id":"3a2e806b9bbf174d4a221f46f731d856","input":{"price":1250},"traceparent":"00-c46ded2fbbc49b16bf0e3ae579adc563-101481607faf0492-00","name":"order","kind":"saga","createdMs":1799124270022,"updatedMs":1799124270053,"dueMs":null,"version":3,"epoch":270023,"isLeased":false,"failures":0,"steps":[{"name":"keep","kind":"step","state":"done","attempts":1,"result":{"price":1250},"transforms":{"fields":{"price":{"own":[1082481239]}}},"hasEffect":true},{"name":"deposit","kind":"children","state":"waiting","attempts":1,"familyId":"820237b8c0058b61ff866750b38f49ad","hasEffect":true},{"name":"rest","kind":"children","state":"pending","attempts":0}]}');
CREATE TABLE holdfast_shop_log_identity (one INTEGER PRIMARY KEY, id TEXT NOT NULL);
INSERT INTO "holdfast_shop_log_identity" VALUES(1,'2597889673ded5fc6ac4d0d59ab967a6');
CREATE TABLE notes (what TEXT, price INTEGER);
CREATE TABLE schema_versions (service TEXT PRIMARY KEY, version INTEGER);
INSERT INTO "schema_versions" VALUES('shop',2);
INSERT INTO "schema_versions" VALUES('shop/coordinator',1);
INSERT INTO "schema_versions" VALUES('shop/coordinator/children',1);
INSERT INTO "schema_versions" VALUES('holdfast/jobs',2);
INSERT INTO "schema_versions" VALUES('holdfast/events',1);
INSERT INTO "schema_versions" VALUES('holdfast/events/marks',1);
CREATE TABLE waiting (id TEXT);
INSERT INTO "waiting" VALUES('084e4045cdbe1f8fb5bc3aae3da6ce5f');
CREATE UNIQUE INDEX holdfast_shop_log_key ON holdfast_shop_log (key) WHERE key IS NOT NULL;
CREATE INDEX holdfast_shop_log_created ON holdfast_shop_log (created);
CREATE INDEX holdfast_shop_log_due ON holdfast_shop_log (due) WHERE due IS NOT NULL;
CREATE INDEX holdfast_shop_log_finished ON holdfast_shop_log (finished) WHERE finished IS NOT NULL;
CREATE INDEX holdfast_shop_log_stuck ON holdfast_shop_log (created) WHERE state = 'stuck';
CREATE INDEX holdfast_shop__child_key ON holdfast_shop__child_log (key);
CREATE INDEX holdfast_shop__child_due ON holdfast_shop__child_log (due) WHERE due IS NOT NULL;
CREATE INDEX holdfast_shop__child_stuck ON holdfast_shop__child_log (created) WHERE state = 'stuck';
CREATE INDEX holdfast_shop_families_key ON holdfast_shop_families (key);
CREATE INDEX holdfast_jobs_delayed ON holdfast_jobs (service, name, due) WHERE state = 'delayed';
CREATE INDEX holdfast_jobs_ready ON holdfast_jobs (service, name, grp, rank, due, id) WHERE state = 'ready';
CREATE INDEX holdfast_jobs_suspect ON holdfast_jobs (service, name, due) WHERE state = 'suspect';
CREATE INDEX holdfast_jobs_running ON holdfast_jobs (service, name) WHERE state = 'running';
CREATE INDEX holdfast_jobs_dead ON holdfast_jobs (service, name, id) WHERE state = 'dead';
CREATE UNIQUE INDEX holdfast_jobs_key ON holdfast_jobs (service, name, key, slot)
        WHERE key IS NOT NULL;
CREATE INDEX holdfast_events_position ON holdfast_events (service, position, id);
CREATE INDEX holdfast_event_parked_key ON holdfast_event_parked (service, consumer, part, key, id);
CREATE INDEX holdfast_event_parked_due ON holdfast_event_parked (service, consumer, part, due);
CREATE INDEX holdfast_event_receipts_newest ON holdfast_event_receipts (service, newest);
DELETE FROM "sqlite_sequence";
INSERT INTO "sqlite_sequence" VALUES('holdfast_events',1);
INSERT INTO "sqlite_sequence" VALUES('holdfast_event_parked',1);
COMMIT;
