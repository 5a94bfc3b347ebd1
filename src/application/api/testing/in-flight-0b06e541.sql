CREATE TABLE schema_versions (service TEXT PRIMARY KEY, version INTEGER);
INSERT INTO schema_versions VALUES ('shop', 1);
INSERT INTO schema_versions VALUES ('holdfast/events', 1);
INSERT INTO schema_versions VALUES ('shop/participant', 1);
INSERT INTO schema_versions VALUES ('shop/coordinator', 1);
CREATE TABLE notes (text TEXT);
INSERT INTO notes VALUES ('hold {"at":"1970-01-01T00:00:00.000Z"}');
INSERT INTO notes VALUES ('pay {"at":"1970-01-01T00:00:00.000Z"}');
INSERT INTO notes VALUES ('hold "cancelled"');
INSERT INTO notes VALUES ('pay "cancelled"');
INSERT INTO notes VALUES ('event 9ab01a819377-2 2');
CREATE TABLE holdfast_events (id INTEGER PRIMARY KEY AUTOINCREMENT, service TEXT NOT NULL, position BIGINT NOT NULL DEFAULT 0,
        name TEXT NOT NULL, key TEXT NOT NULL, hash INTEGER NOT NULL, payload TEXT NOT NULL, trace TEXT,
        created BIGINT NOT NULL);
INSERT INTO holdfast_events VALUES (1, 'shop', 1, 'shop.paid', '=1', 1994307114, '{"n":1,"at":"1970-01-01T00:00:00.001Z"}', NULL, 1798273207680);
INSERT INTO holdfast_events VALUES (2, 'shop', 2, 'shop.paid', '=0', 711114084, '{"n":2,"at":"1970-01-01T00:00:00.002Z"}', NULL, 1798273207680);
INSERT INTO holdfast_events VALUES (3, 'shop', 3, 'shop.paid', '=1', 1994307114, '{"n":3,"at":"1970-01-01T00:00:00.003Z"}', NULL, 1798273207680);
INSERT INTO holdfast_events VALUES (4, 'shop', 4, 'shop.paid', '=1', 1994307114, '{"n":5,"at":"1970-01-01T00:00:00.005Z"}', NULL, 1798273208090);
CREATE INDEX holdfast_events_position ON holdfast_events (service, position, id);
CREATE TABLE holdfast_event_logs (service TEXT PRIMARY KEY, stream TEXT NOT NULL,
        head BIGINT NOT NULL, trimmed BIGINT NOT NULL);
INSERT INTO holdfast_event_logs VALUES ('shop', '9ab01a819377', 4, 0);
CREATE TABLE holdfast_event_readers (service TEXT NOT NULL, consumer TEXT NOT NULL, part INTEGER NOT NULL, position BIGINT NOT NULL,
        PRIMARY KEY (service, consumer, part));
INSERT INTO holdfast_event_readers VALUES ('shop', 'shop/own', 0, 0);
CREATE TABLE holdfast_event_cursors (service TEXT NOT NULL, consumer TEXT NOT NULL, part INTEGER NOT NULL, parts INTEGER NOT NULL, source TEXT NOT NULL,
        stream TEXT NOT NULL, position BIGINT NOT NULL, version BIGINT NOT NULL,
        PRIMARY KEY (service, consumer, part));
INSERT INTO holdfast_event_cursors VALUES ('shop', 'own', 0, 1, 'shop', '9ab01a819377', 3, 2);
CREATE TABLE holdfast_event_parked (id INTEGER PRIMARY KEY AUTOINCREMENT, service TEXT NOT NULL, consumer TEXT NOT NULL, part INTEGER NOT NULL, key TEXT NOT NULL, event TEXT NOT NULL,
        state TEXT NOT NULL, attempts INTEGER NOT NULL, due BIGINT, error TEXT NOT NULL);
INSERT INTO holdfast_event_parked VALUES (1, 'shop', 'own', 0, '1', '{"position":1,"name":"shop.paid","key":"1","payload":"{\"n\":1,\"at\":\"1970-01-01T00:00:00.001Z\"}","trace":null,"created":1798273207680,"id":"9ab01a819377-1"}', 'retrying', 1, 1798273208175, 'broken');
INSERT INTO holdfast_event_parked VALUES (2, 'shop', 'own', 0, '1', '{"position":3,"name":"shop.paid","key":"1","payload":"{\"n\":3,\"at\":\"1970-01-01T00:00:00.003Z\"}","trace":null,"created":1798273207680,"id":"9ab01a819377-3"}', 'waiting', 0, NULL, '');
CREATE INDEX holdfast_event_parked_key ON holdfast_event_parked (service, consumer, part, key, id);
CREATE INDEX holdfast_event_parked_due ON holdfast_event_parked (service, consumer, part, due);
CREATE TABLE holdfast_event_members (service TEXT NOT NULL, consumer TEXT NOT NULL,
        member TEXT NOT NULL, expires BIGINT NOT NULL, PRIMARY KEY (service, consumer, member));
CREATE TABLE holdfast_shop_steps (id TEXT NOT NULL, step TEXT NOT NULL, state TEXT NOT NULL,
      due BIGINT NOT NULL, data TEXT NOT NULL, PRIMARY KEY (id, step));
INSERT INTO holdfast_shop_steps VALUES ('dcc5e38ec06ccba6f0a29ecea2dfdc35', 'pay', 'done', 1798359607608, '{"coordinator":"shop","log":"4c6c6e4a2ee9c8a0616b8986b3c67232","id":"dcc5e38ec06ccba6f0a29ecea2dfdc35","step":"pay","action":"pay","state":"done","wasApplied":true,"input":{"at":"1970-01-01T00:00:00.000Z"}}');
INSERT INTO holdfast_shop_steps VALUES ('67d44441ad001c875f78d415a24b9a03', 'pay', 'done', 1798359607630, '{"coordinator":"shop","log":"4c6c6e4a2ee9c8a0616b8986b3c67232","id":"67d44441ad001c875f78d415a24b9a03","step":"pay","action":"pay","state":"done","wasApplied":true,"input":"cancelled"}');
INSERT INTO holdfast_shop_steps VALUES ('2d07b79fc244e6db7040f06a8ebf4b37', 'shop', 'prepared', 1798273208649, '{"coordinator":"shop","log":"4c6c6e4a2ee9c8a0616b8986b3c67232","id":"2d07b79fc244e6db7040f06a8ebf4b37","step":"shop","action":"erase","state":"prepared","wasApplied":true,"input":"ada"}');
CREATE INDEX holdfast_shop_steps_due ON holdfast_shop_steps (due);
CREATE TABLE holdfast_shop_locks (key TEXT NOT NULL, id TEXT NOT NULL, step TEXT NOT NULL,
      since BIGINT NOT NULL, PRIMARY KEY (key, id, step));
INSERT INTO holdfast_shop_locks VALUES ('ada', '2d07b79fc244e6db7040f06a8ebf4b37', 'shop', 1798273207648);
CREATE TABLE holdfast_shop_log (id TEXT PRIMARY KEY, key TEXT, created BIGINT NOT NULL,
      version BIGINT NOT NULL, state TEXT NOT NULL, due BIGINT, finished BIGINT, data TEXT NOT NULL);
INSERT INTO holdfast_shop_log VALUES ('dcc5e38ec06ccba6f0a29ecea2dfdc35', 'uwmiIzyI9rjjDLBCoYTjSx3H9fO6xlO71VP1xIZlToo', 1798273207572, 4, 'waiting', NULL, NULL, '{"id":"dcc5e38ec06ccba6f0a29ecea2dfdc35","name":"order","kind":"saga","input":{"at":"1970-01-01T00:00:00.000Z"},"createdMs":1798273207572,"updatedMs":1798273207623,"dueMs":null,"version":4,"epoch":1,"isLeased":false,"failures":0,"steps":[{"name":"hold","kind":"local","state":"done","attempts":1,"hasEffect":true},{"name":"pay","kind":"remote","state":"done","attempts":1,"hasEffect":true},{"name":"reply","kind":"signal","state":"waiting","attempts":1,"untilMs":null},{"name":"ship","kind":"local","state":"pending","attempts":0}]}');
INSERT INTO holdfast_shop_log VALUES ('67d44441ad001c875f78d415a24b9a03', NULL, 1798273207623, 11, 'compensating', 1798273208388, NULL, '{"id":"67d44441ad001c875f78d415a24b9a03","name":"order","kind":"saga","input":"cancelled","createdMs":1798273207623,"updatedMs":1798273207988,"dueMs":1798273208388,"version":11,"epoch":4,"isLeased":false,"failures":3,"steps":[{"name":"hold","kind":"local","state":"done","attempts":1,"hasEffect":true},{"name":"pay","kind":"remote","state":"compensating","attempts":1,"hasEffect":true,"compensationAttempts":3,"error":"broken"},{"name":"reply","kind":"signal","state":"cancelled","attempts":1,"untilMs":null},{"name":"ship","kind":"local","state":"pending","attempts":0}],"isCancelled":true,"decision":"abort","cause":{"code":"aborted","message":"The transaction was cancelled."}}');
INSERT INTO holdfast_shop_log VALUES ('2d07b79fc244e6db7040f06a8ebf4b37', NULL, 1798273207640, 7, 'committed', 1798273208391, NULL, '{"id":"2d07b79fc244e6db7040f06a8ebf4b37","name":"erase","kind":"2pc","input":"ada","createdMs":1798273207640,"updatedMs":1798273207991,"dueMs":1798273208391,"version":7,"epoch":3,"isLeased":false,"failures":3,"steps":[{"name":"shop","kind":"participant","state":"prepared","attempts":3,"error":"broken"}],"decision":"commit"}');
CREATE UNIQUE INDEX holdfast_shop_log_key ON holdfast_shop_log (key) WHERE key IS NOT NULL;
CREATE INDEX holdfast_shop_log_created ON holdfast_shop_log (created);
CREATE INDEX holdfast_shop_log_due ON holdfast_shop_log (due) WHERE due IS NOT NULL;
CREATE INDEX holdfast_shop_log_finished ON holdfast_shop_log (finished) WHERE finished IS NOT NULL;
CREATE INDEX holdfast_shop_log_stuck ON holdfast_shop_log (created) WHERE state = 'stuck';
CREATE TABLE holdfast_shop_log_identity (one INTEGER PRIMARY KEY, id TEXT NOT NULL);
INSERT INTO holdfast_shop_log_identity VALUES (1, '4c6c6e4a2ee9c8a0616b8986b3c67232');
