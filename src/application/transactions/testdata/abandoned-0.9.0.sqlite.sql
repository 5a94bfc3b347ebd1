-- The database of testing/abandoned.ts, as 0.9.0 left it. Its times are in the past. Never rewrite it.
CREATE TABLE holdfast_migrations (service TEXT NOT NULL, version INTEGER NOT NULL,
      checksum TEXT NOT NULL, breaking INTEGER NOT NULL, PRIMARY KEY (service, version));
INSERT INTO "holdfast_migrations" VALUES('shop',1,'e3cfd6e5d1282068',0);
INSERT INTO "holdfast_migrations" VALUES('shop/participant',1,'00fe1f6dcdb5a958',0);
INSERT INTO "holdfast_migrations" VALUES('shop/coordinator',1,'c9c73c993218b08d',0);
INSERT INTO "holdfast_migrations" VALUES('shop/coordinator/children',1,'a68f847ed03537fe',0);
CREATE TABLE holdfast_shop__child_log (id TEXT PRIMARY KEY, key TEXT, created BIGINT NOT NULL,
      version BIGINT NOT NULL, state TEXT NOT NULL, due BIGINT, finished BIGINT, data TEXT NOT NULL);
INSERT INTO "holdfast_shop__child_log" VALUES('b5523090537918a01d2f24858c360c29','28c9d42ef62dceda3dcf54d256bb168a',1704067200520,9,'abandoned',NULL,1704067200624,'{"id":"b5523090537918a01d2f24858c360c29","input":"child skipped","name":"payment","kind":"saga","createdMs":1704067200520,"updatedMs":1704067200624,"dueMs":null,"version":9,"epoch":601674,"isLeased":false,"failures":0,"steps":[{"name":"pay","kind":"local","state":"abandoned","attempts":1,"hasEffect":false,"compensationAttempts":1,"error":"Broken."}],"parent":{"id":"28c9d42ef62dceda3dcf54d256bb168a","rootId":"28c9d42ef62dceda3dcf54d256bb168a","familyId":"8a2ae3afd3bfae5c0fb0c903ca208dee","position":0,"isPivotGranted":false,"mustSucceed":false,"isAbortGranted":true},"decision":"abort","isCancelled":true,"cause":{"code":"unknown","message":"The transaction has failed, and its step pay could not be compensated.","step":"pay"},"resolutions":[{"action":"skip","step":"pay","reason":"Settled by hand.","atMs":1704067200621}],"finishedMs":1704067200624}');
CREATE TABLE holdfast_shop_families (id TEXT PRIMARY KEY, key TEXT NOT NULL, data TEXT NOT NULL);
INSERT INTO "holdfast_shop_families" VALUES('8a2ae3afd3bfae5c0fb0c903ca208dee','28c9d42ef62dceda3dcf54d256bb168a','{"id":"8a2ae3afd3bfae5c0fb0c903ca208dee","parentId":"28c9d42ef62dceda3dcf54d256bb168a","concurrency":1,"collectsFailures":false,"total":1,"startedCount":1,"committedCount":1,"failedCount":0,"active":[],"pivotHolders":[],"isIrreversible":false,"isStopped":true,"compensatedFrom":0,"hasAbandoned":true}');
CREATE TABLE holdfast_shop_locks (key TEXT NOT NULL, id TEXT NOT NULL, step TEXT NOT NULL,
      since BIGINT NOT NULL, PRIMARY KEY (key, id, step));
CREATE TABLE holdfast_shop_log (id TEXT PRIMARY KEY, key TEXT, created BIGINT NOT NULL,
      version BIGINT NOT NULL, state TEXT NOT NULL, due BIGINT, finished BIGINT, data TEXT NOT NULL);
INSERT INTO "holdfast_shop_log" VALUES('cf12674dd466eb480ca66e4b6308cf51','dr2hfWqwTFnOrYdG6B6rtWuAA5NHFl7inep1q8ocKxg',1704067200073,9,'abandoned',NULL,1704067200209,'{"id":"cf12674dd466eb480ca66e4b6308cf51","input":"skipped","name":"refund","kind":"saga","createdMs":1704067200073,"updatedMs":1704067200209,"dueMs":null,"version":9,"epoch":600470,"isLeased":false,"failures":0,"steps":[{"name":"hold","kind":"local","state":"compensated","attempts":1,"hasEffect":false,"compensationAttempts":1},{"name":"pay","kind":"local","state":"abandoned","attempts":1,"hasEffect":false,"compensationAttempts":2,"error":"Broken."},{"name":"close","kind":"local","state":"failed","attempts":1,"isFinal":true,"error":"Declined.","isInDoubt":false}],"decision":"abort","cause":{"code":"unknown","message":"The transaction has failed, and its step pay could not be compensated.","step":"pay"},"resolutions":[{"action":"skip","step":"pay","reason":"Settled by hand.","atMs":1704067200195}],"finishedMs":1704067200209}');
INSERT INTO "holdfast_shop_log" VALUES('7377b8efcbf88fdc300a118a72c4905a','jVQdUlvvvl0uP9_tW7XBxttYUU-M7V-Ch0MYK6Ghipw',1704067200308,12,'compensating',1704067201128,NULL,'{"id":"7377b8efcbf88fdc300a118a72c4905a","input":"stops at free","name":"refund","kind":"saga","createdMs":1704067200308,"updatedMs":1704067200728,"dueMs":1704067201128,"version":12,"epoch":801972,"isLeased":false,"failures":3,"steps":[{"name":"hold","kind":"local","state":"compensating","attempts":1,"hasEffect":true,"compensationAttempts":3,"error":"Broken."},{"name":"pay","kind":"local","state":"abandoned","attempts":1,"hasEffect":false,"compensationAttempts":1,"error":"Broken."},{"name":"close","kind":"local","state":"failed","attempts":1,"isFinal":true,"error":"Declined.","isInDoubt":false}],"decision":"abort","cause":{"code":"unknown","message":"The transaction has failed, and its step pay could not be compensated.","step":"pay"},"resolutions":[{"action":"skip","step":"pay","reason":"Settled by hand.","atMs":1704067200412}]}');
INSERT INTO "holdfast_shop_log" VALUES('28c9d42ef62dceda3dcf54d256bb168a','0KGxnnLvI5ozR4ycrCM7YXT__GSmHU_FelWdJBoAqsI',1704067200516,10,'abandoned',NULL,1704067200626,'{"id":"28c9d42ef62dceda3dcf54d256bb168a","input":"child skipped","name":"parent","kind":"saga","createdMs":1704067200516,"updatedMs":1704067200626,"dueMs":null,"version":10,"epoch":601667,"isLeased":false,"failures":0,"steps":[{"name":"hold","kind":"local","state":"compensated","attempts":1,"hasEffect":false,"compensationAttempts":1},{"name":"payment","kind":"children","state":"abandoned","attempts":2,"familyId":"8a2ae3afd3bfae5c0fb0c903ca208dee","hasEffect":false,"result":{},"compensationAttempts":2},{"name":"close","kind":"local","state":"failed","attempts":1,"isFinal":true,"error":"Declined.","isInDoubt":false}],"decision":"abort","cause":{"code":"unknown","message":"The transaction has failed, and its step payment could not be compensated.","step":"payment"},"finishedMs":1704067200626}');
INSERT INTO "holdfast_shop_log" VALUES('31d9ae51c571d19ccbe3ef7a9fc4f8b9','C3xjbNDcxLqjCKLPaq01CZVCrWK1noMeuTmFZEmjxYk',1704067200725,5,'abandoned',NULL,1704067200729,'{"id":"31d9ae51c571d19ccbe3ef7a9fc4f8b9","input":"given up","name":"shipment","kind":"saga","createdMs":1704067200725,"updatedMs":1704067200729,"dueMs":null,"version":5,"epoch":200726,"isLeased":false,"failures":0,"steps":[{"name":"hold","kind":"local","state":"compensated","attempts":1,"hasEffect":false,"compensationAttempts":1},{"name":"ship","kind":"step","state":"abandoned","attempts":1,"isFinal":true,"error":"Broken.","hasEffect":false,"compensationAttempts":1}],"decision":"abort","cause":{"code":"unknown","message":"The transaction was given up, and an effect of its step ship may remain.","step":"ship"},"finishedMs":1704067200729}');
INSERT INTO "holdfast_shop_log" VALUES('434970a55d556cdffab1574109590d85','t4R6wIs6tsnDSbyC5Svz9Wj50T2IX-kG4xyvMXIHNSA',1704067200828,6,'abandoned',NULL,1704067200850,'{"id":"434970a55d556cdffab1574109590d85","input":"forgotten","name":"transfer","kind":"2pc","createdMs":1704067200828,"updatedMs":1704067200850,"dueMs":null,"version":6,"epoch":401678,"isLeased":false,"failures":0,"steps":[{"name":"shop","kind":"participant","state":"abandoned","attempts":1,"error":"Broken."}],"decision":"commit","cause":{"code":"unknown","message":"The decision was to commit, but an operator has given that up at shop.","step":"shop"},"resolutions":[{"action":"skip","step":"shop","reason":"Settled by hand.","atMs":1704067200846}],"finishedMs":1704067200850}');
CREATE TABLE holdfast_shop_log_identity (one INTEGER PRIMARY KEY, id TEXT NOT NULL);
INSERT INTO "holdfast_shop_log_identity" VALUES(1,'61930c19e04a2d6b732d19e486dc42b2');
CREATE TABLE holdfast_shop_steps (id TEXT NOT NULL, step TEXT NOT NULL, state TEXT NOT NULL,
      due BIGINT NOT NULL, data TEXT NOT NULL, PRIMARY KEY (id, step));
CREATE TABLE notes (input TEXT, what TEXT);
INSERT INTO "notes" VALUES('skipped','hold');
INSERT INTO "notes" VALUES('skipped','pay');
INSERT INTO "notes" VALUES('skipped','free');
INSERT INTO "notes" VALUES('stops at free','hold');
INSERT INTO "notes" VALUES('stops at free','pay');
INSERT INTO "notes" VALUES('child skipped','hold');
INSERT INTO "notes" VALUES('child skipped','pay');
INSERT INTO "notes" VALUES('child skipped','free');
INSERT INTO "notes" VALUES('given up','hold');
INSERT INTO "notes" VALUES('given up','free');
CREATE TABLE schema_versions (service TEXT PRIMARY KEY, version INTEGER);
INSERT INTO "schema_versions" VALUES('shop',1);
INSERT INTO "schema_versions" VALUES('shop/participant',1);
INSERT INTO "schema_versions" VALUES('shop/coordinator',1);
INSERT INTO "schema_versions" VALUES('shop/coordinator/children',1);
CREATE INDEX holdfast_shop_steps_due ON holdfast_shop_steps (due);
CREATE UNIQUE INDEX holdfast_shop_log_key ON holdfast_shop_log (key) WHERE key IS NOT NULL;
CREATE INDEX holdfast_shop_log_created ON holdfast_shop_log (created);
CREATE INDEX holdfast_shop_log_due ON holdfast_shop_log (due) WHERE due IS NOT NULL;
CREATE INDEX holdfast_shop_log_finished ON holdfast_shop_log (finished) WHERE finished IS NOT NULL;
CREATE INDEX holdfast_shop_log_stuck ON holdfast_shop_log (created) WHERE state = 'stuck';
CREATE INDEX holdfast_shop__child_key ON holdfast_shop__child_log (key);
CREATE INDEX holdfast_shop__child_due ON holdfast_shop__child_log (due) WHERE due IS NOT NULL;
CREATE INDEX holdfast_shop__child_stuck ON holdfast_shop__child_log (created) WHERE state = 'stuck';
CREATE INDEX holdfast_shop_families_key ON holdfast_shop_families (key);
