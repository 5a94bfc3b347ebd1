BEGIN TRANSACTION;
CREATE TABLE holdfast_event_cursors (service TEXT NOT NULL, consumer TEXT NOT NULL, part INTEGER NOT NULL, parts INTEGER NOT NULL, source TEXT NOT NULL,
        stream TEXT NOT NULL, position BIGINT NOT NULL, version BIGINT NOT NULL, mark TEXT NOT NULL DEFAULT '', lost BIGINT NOT NULL DEFAULT 0,
        PRIMARY KEY (service, consumer, part));
INSERT INTO "holdfast_event_cursors" VALUES('shop','book',0,1,'shop','ba675012840a',1,802380377602,'1:1798685226365381',0);
CREATE TABLE holdfast_event_logs (service TEXT PRIMARY KEY, stream TEXT NOT NULL,
        head BIGINT NOT NULL, trimmed BIGINT NOT NULL, stamped BIGINT NOT NULL DEFAULT 0, stamp BIGINT NOT NULL DEFAULT 0);
INSERT INTO "holdfast_event_logs" VALUES('shop','ba675012840a',1,0,1,1798685226365381);
CREATE TABLE holdfast_event_members (service TEXT NOT NULL, consumer TEXT NOT NULL,
        member TEXT NOT NULL, expires BIGINT NOT NULL, PRIMARY KEY (service, consumer, member));
CREATE TABLE holdfast_event_parked (id INTEGER PRIMARY KEY AUTOINCREMENT, service TEXT NOT NULL, consumer TEXT NOT NULL, part INTEGER NOT NULL, key TEXT NOT NULL, event TEXT NOT NULL,
        state TEXT NOT NULL, attempts INTEGER NOT NULL, due BIGINT, error TEXT NOT NULL);
INSERT INTO "holdfast_event_parked" VALUES(1,'shop','book',0,'b12959fcf197ccbe4de4f688-0','{"position":1,"name":"shop.placed","key":"b12959fcf197ccbe4de4f688-0","payload":"{\"price\":12.5}","trace":"00-44b392735701cedf6b7e29278357aa6f-2ff8e84b2e0fff4d-00","created":1798685226347,"id":"b12959fcf197ccbe4de4f688-0"}','retrying',2,1798685227918,'Paused.');
CREATE TABLE holdfast_event_readers (service TEXT NOT NULL, consumer TEXT NOT NULL, part INTEGER NOT NULL, position BIGINT NOT NULL,
        PRIMARY KEY (service, consumer, part));
INSERT INTO "holdfast_event_readers" VALUES('shop','shop/book',0,0);
CREATE TABLE holdfast_event_receipts (service TEXT NOT NULL, consumer TEXT NOT NULL,
      part INTEGER NOT NULL, oldest BIGINT NOT NULL, newest BIGINT NOT NULL, ids TEXT NOT NULL);
INSERT INTO "holdfast_event_receipts" VALUES('shop','book',0,1798685226347,1798685226347,'b12959fcf197ccbe4de4f688-0');
CREATE TABLE holdfast_events (id INTEGER PRIMARY KEY AUTOINCREMENT, service TEXT NOT NULL, position BIGINT NOT NULL DEFAULT 0,
        name TEXT NOT NULL, key TEXT NOT NULL, hash INTEGER NOT NULL, payload TEXT NOT NULL, trace TEXT,
        created BIGINT NOT NULL, uid TEXT, stamp BIGINT);
INSERT INTO "holdfast_events" VALUES(1,'shop',1,'shop.placed','',573365825,'{"price":12.5}','00-44b392735701cedf6b7e29278357aa6f-2ff8e84b2e0fff4d-00',1798685226347,'b12959fcf197ccbe4de4f688-0',1798685226365381);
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
INSERT INTO "holdfast_jobs" VALUES('068b27f9d5bc0004e9f60b2a4a8573','shop','ship','delayed','',0,1798685227407,NULL,'068b27f9d5bc0004e9f60b2a4a8573','{"price":12.5}','00-44b392735701cedf6b7e29278357aa6f-2ff8e84b2e0fff4d-00',1798685226351,1,0,NULL,0,'Paused.');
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
INSERT INTO "holdfast_shop__child_log" VALUES('899a538c0a6df29f54f00e0160a8d190','b9fceb940be4102bed677d5303965d41',1798685226398,4,'waiting',NULL,NULL,'{"id":"899a538c0a6df29f54f00e0160a8d190","input":{"price":1250},"inputTransforms":{"fields":{"price":{"own":[1082481239]}}},"traceparent":"00-44b392735701cedf6b7e29278357aa6f-2ff8e84b2e0fff4d-00","name":"deposit","kind":"saga","createdMs":1798685226398,"updatedMs":1798685226422,"dueMs":null,"version":4,"epoch":1,"isLeased":false,"failures":0,"steps":[{"name":"announce","kind":"local","state":"done","attempts":1,"result":[{"numInsertedOrUpdatedRows":1}],"hasEffect":true},{"name":"go","kind":"signal","state":"waiting","attempts":1,"untilMs":null},{"name":"note","kind":"local","state":"pending","attempts":0,"isFinal":true}],"parent":{"id":"b9fceb940be4102bed677d5303965d41","rootId":"b9fceb940be4102bed677d5303965d41","familyId":"dc4679dc06ff2c6f0eb0f2a98b2aea73","position":0,"isPivotGranted":false,"mustSucceed":false}}');
CREATE TABLE holdfast_shop_families (id TEXT PRIMARY KEY, key TEXT NOT NULL, data TEXT NOT NULL);
INSERT INTO "holdfast_shop_families" VALUES('dc4679dc06ff2c6f0eb0f2a98b2aea73','b9fceb940be4102bed677d5303965d41','{"id":"dc4679dc06ff2c6f0eb0f2a98b2aea73","parentId":"b9fceb940be4102bed677d5303965d41","concurrency":1,"collectsFailures":false,"total":1,"startedCount":1,"committedCount":0,"failedCount":0,"active":[0],"pivotHolders":[],"isIrreversible":false}');
CREATE TABLE holdfast_shop_log (id TEXT PRIMARY KEY, key TEXT, created BIGINT NOT NULL,
      version BIGINT NOT NULL, state TEXT NOT NULL, due BIGINT, finished BIGINT, data TEXT NOT NULL);
INSERT INTO "holdfast_shop_log" VALUES('b9fceb940be4102bed677d5303965d41',NULL,1798685226360,3,'waiting',NULL,NULL,'{"id":"b9fceb940be4102bed677d5303965d41","input":{"price":1250},"traceparent":"00-44b392735701cedf6b7e29278357aa6f-2ff8e84b2e0fff4d-00","name":"order","kind":"saga","createdMs":1798685226360,"updatedMs":1798685226410,"dueMs":null,"version":3,"epoch":1,"isLeased":false,"failures":0,"steps":[{"name":"keep","kind":"step","state":"done","attempts":1,"result":{"price":1250},"transforms":{"fields":{"price":{"own":[1082481239]}}},"hasEffect":true},{"name":"deposit","kind":"children","state":"waiting","attempts":1,"familyId":"dc4679dc06ff2c6f0eb0f2a98b2aea73","hasEffect":true},{"name":"rest","kind":"children","state":"pending","attempts":0}]}');
CREATE TABLE holdfast_shop_log_identity (one INTEGER PRIMARY KEY, id TEXT NOT NULL);
INSERT INTO "holdfast_shop_log_identity" VALUES(1,'efbe56cce6ec4a5f85321c290c1c2414');
CREATE TABLE notes (what TEXT, price INTEGER);
CREATE TABLE schema_versions (service TEXT PRIMARY KEY, version INTEGER);
INSERT INTO "schema_versions" VALUES('shop',2);
INSERT INTO "schema_versions" VALUES('shop/coordinator',1);
INSERT INTO "schema_versions" VALUES('shop/coordinator/children',1);
INSERT INTO "schema_versions" VALUES('holdfast/jobs',2);
INSERT INTO "schema_versions" VALUES('holdfast/events',1);
INSERT INTO "schema_versions" VALUES('holdfast/events/marks',1);
CREATE TABLE waiting (id TEXT);
INSERT INTO "waiting" VALUES('899a538c0a6df29f54f00e0160a8d190');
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
