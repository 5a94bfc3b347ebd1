-- The database of testing/abandoned.ts, as 0.9.0 left it. Its times are in the past. Never rewrite it.
CREATE TABLE public.holdfast_migrations (
    service text NOT NULL,
    version integer NOT NULL,
    checksum text NOT NULL,
    breaking integer NOT NULL
);
CREATE TABLE public.holdfast_services (
    service text NOT NULL,
    default_schema text NOT NULL,
    objects text[] NOT NULL,
    state text NOT NULL
);
CREATE TABLE public.holdfast_shop__child_log (
    id text NOT NULL,
    key text,
    created bigint NOT NULL,
    version bigint NOT NULL,
    state text NOT NULL,
    due bigint,
    finished bigint,
    data text NOT NULL
);
CREATE TABLE public.holdfast_shop_families (
    id text NOT NULL,
    key text NOT NULL,
    data text NOT NULL
);
CREATE TABLE public.holdfast_shop_locks (
    key text NOT NULL,
    id text NOT NULL,
    step text NOT NULL,
    since bigint NOT NULL
);
CREATE TABLE public.holdfast_shop_log (
    id text NOT NULL,
    key text,
    created bigint NOT NULL,
    version bigint NOT NULL,
    state text NOT NULL,
    due bigint,
    finished bigint,
    data text NOT NULL
);
CREATE TABLE public.holdfast_shop_log_identity (
    one integer NOT NULL,
    id text NOT NULL
);
CREATE TABLE public.holdfast_shop_steps (
    id text NOT NULL,
    step text NOT NULL,
    state text NOT NULL,
    due bigint NOT NULL,
    data text NOT NULL
);
CREATE TABLE public.notes (
    input text,
    what text
);
CREATE TABLE public.schema_versions (
    service text NOT NULL,
    version integer
);
INSERT INTO public.holdfast_migrations VALUES ('shop', 1, 'e3cfd6e5d1282068', 0);
INSERT INTO public.holdfast_migrations VALUES ('shop/participant', 1, '00fe1f6dcdb5a958', 0);
INSERT INTO public.holdfast_migrations VALUES ('shop/coordinator', 1, 'c9c73c993218b08d', 0);
INSERT INTO public.holdfast_migrations VALUES ('shop/coordinator/children', 1, 'a68f847ed03537fe', 0);
INSERT INTO public.holdfast_services VALUES ('shop', 'public', '{"table notes"}', 'complete');
INSERT INTO public.holdfast_shop__child_log VALUES ('8744c0c6e3d06f2d3e40a1f9bfae6ac6', 'f4dc8510a6ce09b0429c1f0d38dc10bb', 1704067200589, 9, 'abandoned', NULL, 1704067200698, '{"id":"8744c0c6e3d06f2d3e40a1f9bfae6ac6","input":"child skipped","name":"payment","kind":"saga","createdMs":1704067200589,"updatedMs":1704067200698,"dueMs":null,"version":9,"epoch":601889,"isLeased":false,"failures":0,"steps":[{"name":"pay","kind":"local","state":"abandoned","attempts":1,"hasEffect":false,"compensationAttempts":1,"error":"Broken."}],"parent":{"id":"f4dc8510a6ce09b0429c1f0d38dc10bb","rootId":"f4dc8510a6ce09b0429c1f0d38dc10bb","familyId":"19cc01ea4573b049850cc3df33aa7eb8","position":0,"isPivotGranted":false,"mustSucceed":false,"isAbortGranted":true},"decision":"abort","isCancelled":true,"cause":{"code":"unknown","message":"The transaction has failed, and its step pay could not be compensated.","step":"pay"},"resolutions":[{"action":"skip","step":"pay","reason":"Settled by hand.","atMs":1704067200692}],"finishedMs":1704067200698}');
INSERT INTO public.holdfast_shop_families VALUES ('19cc01ea4573b049850cc3df33aa7eb8', 'f4dc8510a6ce09b0429c1f0d38dc10bb', '{"id":"19cc01ea4573b049850cc3df33aa7eb8","parentId":"f4dc8510a6ce09b0429c1f0d38dc10bb","concurrency":1,"collectsFailures":false,"total":1,"startedCount":1,"committedCount":1,"failedCount":0,"active":[],"pivotHolders":[],"isIrreversible":false,"isStopped":true,"compensatedFrom":0,"hasAbandoned":true}');
INSERT INTO public.holdfast_shop_log VALUES ('cc251376ddd3d1c531dd38fa70e7c15c', 'dr2hfWqwTFnOrYdG6B6rtWuAA5NHFl7inep1q8ocKxg', 1704067200142, 8, 'abandoned', NULL, 1704067200259, '{"id":"cc251376ddd3d1c531dd38fa70e7c15c","input":"skipped","name":"refund","kind":"saga","createdMs":1704067200142,"updatedMs":1704067200259,"dueMs":null,"version":8,"epoch":400402,"isLeased":false,"failures":0,"steps":[{"name":"hold","kind":"local","state":"compensated","attempts":1,"hasEffect":false,"compensationAttempts":1},{"name":"pay","kind":"local","state":"abandoned","attempts":1,"hasEffect":false,"compensationAttempts":1,"error":"Broken."},{"name":"close","kind":"local","state":"failed","attempts":1,"isFinal":true,"error":"Declined.","isInDoubt":false}],"decision":"abort","cause":{"code":"unknown","message":"The transaction has failed, and its step pay could not be compensated.","step":"pay"},"resolutions":[{"action":"skip","step":"pay","reason":"Settled by hand.","atMs":1704067200253}],"finishedMs":1704067200259}');
INSERT INTO public.holdfast_shop_log VALUES ('f4dc8510a6ce09b0429c1f0d38dc10bb', '0KGxnnLvI5ozR4ycrCM7YXT__GSmHU_FelWdJBoAqsI', 1704067200584, 10, 'abandoned', NULL, 1704067200703, '{"id":"f4dc8510a6ce09b0429c1f0d38dc10bb","input":"child skipped","name":"parent","kind":"saga","createdMs":1704067200584,"updatedMs":1704067200703,"dueMs":null,"version":10,"epoch":601880,"isLeased":false,"failures":0,"steps":[{"name":"hold","kind":"local","state":"compensated","attempts":1,"hasEffect":false,"compensationAttempts":1},{"name":"payment","kind":"children","state":"abandoned","attempts":2,"familyId":"19cc01ea4573b049850cc3df33aa7eb8","hasEffect":false,"result":{},"compensationAttempts":2},{"name":"close","kind":"local","state":"failed","attempts":1,"isFinal":true,"error":"Declined.","isInDoubt":false}],"decision":"abort","cause":{"code":"unknown","message":"The transaction has failed, and its step payment could not be compensated.","step":"payment"},"finishedMs":1704067200703}');
INSERT INTO public.holdfast_shop_log VALUES ('07a3d9e33de011afb619dd896e9aa8e0', 'jVQdUlvvvl0uP9_tW7XBxttYUU-M7V-Ch0MYK6Ghipw', 1704067200360, 13, 'compensating', 1704067201191, NULL, '{"id":"07a3d9e33de011afb619dd896e9aa8e0","input":"stops at free","name":"refund","kind":"saga","createdMs":1704067200360,"updatedMs":1704067200791,"dueMs":1704067201191,"version":13,"epoch":1002689,"isLeased":false,"failures":3,"steps":[{"name":"hold","kind":"local","state":"compensating","attempts":1,"hasEffect":true,"compensationAttempts":3,"error":"Broken."},{"name":"pay","kind":"local","state":"abandoned","attempts":1,"hasEffect":false,"compensationAttempts":2,"error":"Broken."},{"name":"close","kind":"local","state":"failed","attempts":1,"isFinal":true,"error":"Declined.","isInDoubt":false}],"decision":"abort","cause":{"code":"unknown","message":"The transaction has failed, and its step pay could not be compensated.","step":"pay"},"resolutions":[{"action":"skip","step":"pay","reason":"Settled by hand.","atMs":1704067200473}]}');
INSERT INTO public.holdfast_shop_log VALUES ('e697272ba98a69f2f0bc7cebbade35b7', 'C3xjbNDcxLqjCKLPaq01CZVCrWK1noMeuTmFZEmjxYk', 1704067200800, 5, 'abandoned', NULL, 1704067200805, '{"id":"e697272ba98a69f2f0bc7cebbade35b7","input":"given up","name":"shipment","kind":"saga","createdMs":1704067200800,"updatedMs":1704067200805,"dueMs":null,"version":5,"epoch":200801,"isLeased":false,"failures":0,"steps":[{"name":"hold","kind":"local","state":"compensated","attempts":1,"hasEffect":false,"compensationAttempts":1},{"name":"ship","kind":"step","state":"abandoned","attempts":1,"isFinal":true,"error":"Broken.","hasEffect":false,"compensationAttempts":1}],"decision":"abort","cause":{"code":"unknown","message":"The transaction was given up, and an effect of its step ship may remain.","step":"ship"},"finishedMs":1704067200805}');
INSERT INTO public.holdfast_shop_log VALUES ('3e375bdf187c99bddd3aca12d600f17a', 't4R6wIs6tsnDSbyC5Svz9Wj50T2IX-kG4xyvMXIHNSA', 1704067200904, 6, 'abandoned', NULL, 1704067200923, '{"id":"3e375bdf187c99bddd3aca12d600f17a","input":"forgotten","name":"transfer","kind":"2pc","createdMs":1704067200904,"updatedMs":1704067200923,"dueMs":null,"version":6,"epoch":401828,"isLeased":false,"failures":0,"steps":[{"name":"shop","kind":"participant","state":"abandoned","attempts":1,"error":"Broken."}],"decision":"commit","cause":{"code":"unknown","message":"The decision was to commit, but an operator has given that up at shop.","step":"shop"},"resolutions":[{"action":"skip","step":"shop","reason":"Settled by hand.","atMs":1704067200919}],"finishedMs":1704067200923}');
INSERT INTO public.holdfast_shop_log_identity VALUES (1, '292c6ec9d0049eaaed47214e3cb08e9c');
INSERT INTO public.notes VALUES ('skipped', 'hold');
INSERT INTO public.notes VALUES ('skipped', 'pay');
INSERT INTO public.notes VALUES ('skipped', 'free');
INSERT INTO public.notes VALUES ('stops at free', 'hold');
INSERT INTO public.notes VALUES ('stops at free', 'pay');
INSERT INTO public.notes VALUES ('child skipped', 'hold');
INSERT INTO public.notes VALUES ('child skipped', 'pay');
INSERT INTO public.notes VALUES ('child skipped', 'free');
INSERT INTO public.notes VALUES ('given up', 'hold');
INSERT INTO public.notes VALUES ('given up', 'free');
INSERT INTO public.schema_versions VALUES ('shop', 1);
INSERT INTO public.schema_versions VALUES ('shop/participant', 1);
INSERT INTO public.schema_versions VALUES ('shop/coordinator', 1);
INSERT INTO public.schema_versions VALUES ('shop/coordinator/children', 1);
ALTER TABLE ONLY public.holdfast_migrations
    ADD CONSTRAINT holdfast_migrations_pkey PRIMARY KEY (service, version);
ALTER TABLE ONLY public.holdfast_services
    ADD CONSTRAINT holdfast_services_pkey PRIMARY KEY (service);
ALTER TABLE ONLY public.holdfast_shop__child_log
    ADD CONSTRAINT holdfast_shop__child_log_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.holdfast_shop_families
    ADD CONSTRAINT holdfast_shop_families_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.holdfast_shop_locks
    ADD CONSTRAINT holdfast_shop_locks_pkey PRIMARY KEY (key, id, step);
ALTER TABLE ONLY public.holdfast_shop_log_identity
    ADD CONSTRAINT holdfast_shop_log_identity_pkey PRIMARY KEY (one);
ALTER TABLE ONLY public.holdfast_shop_log
    ADD CONSTRAINT holdfast_shop_log_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.holdfast_shop_steps
    ADD CONSTRAINT holdfast_shop_steps_pkey PRIMARY KEY (id, step);
ALTER TABLE ONLY public.schema_versions
    ADD CONSTRAINT schema_versions_pkey PRIMARY KEY (service);
CREATE INDEX holdfast_shop__child_due ON public.holdfast_shop__child_log USING btree (due) WHERE (due IS NOT NULL);
CREATE INDEX holdfast_shop__child_key ON public.holdfast_shop__child_log USING btree (key);
CREATE INDEX holdfast_shop__child_stuck ON public.holdfast_shop__child_log USING btree (created) WHERE (state = 'stuck'::text);
CREATE INDEX holdfast_shop_families_key ON public.holdfast_shop_families USING btree (key);
CREATE INDEX holdfast_shop_log_created ON public.holdfast_shop_log USING btree (created);
CREATE INDEX holdfast_shop_log_due ON public.holdfast_shop_log USING btree (due) WHERE (due IS NOT NULL);
CREATE INDEX holdfast_shop_log_finished ON public.holdfast_shop_log USING btree (finished) WHERE (finished IS NOT NULL);
CREATE UNIQUE INDEX holdfast_shop_log_key ON public.holdfast_shop_log USING btree (key) WHERE (key IS NOT NULL);
CREATE INDEX holdfast_shop_log_stuck ON public.holdfast_shop_log USING btree (created) WHERE (state = 'stuck'::text);
CREATE INDEX holdfast_shop_steps_due ON public.holdfast_shop_steps USING btree (due);
