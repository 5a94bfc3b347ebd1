CREATE TABLE public.holdfast_event_cursors (
    service text NOT NULL,
    consumer text NOT NULL,
    part integer NOT NULL,
    parts integer NOT NULL,
    source text NOT NULL,
    stream text NOT NULL,
    "position" bigint NOT NULL,
    version bigint NOT NULL,
    mark text DEFAULT ''::text NOT NULL,
    lost bigint DEFAULT 0 NOT NULL
);
CREATE TABLE public.holdfast_event_logs (
    service text NOT NULL,
    stream text NOT NULL,
    head bigint NOT NULL,
    trimmed bigint NOT NULL,
    stamped bigint DEFAULT 0 NOT NULL,
    stamp bigint DEFAULT 0 NOT NULL
);
CREATE TABLE public.holdfast_event_members (
    service text NOT NULL,
    consumer text NOT NULL,
    member text NOT NULL,
    expires bigint NOT NULL
);
CREATE TABLE public.holdfast_event_parked (
    id bigint NOT NULL,
    service text NOT NULL,
    consumer text NOT NULL,
    part integer NOT NULL,
    key text NOT NULL,
    event text NOT NULL,
    state text NOT NULL,
    attempts integer NOT NULL,
    due bigint,
    error text NOT NULL
);
ALTER TABLE public.holdfast_event_parked ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.holdfast_event_parked_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.holdfast_event_readers (
    service text NOT NULL,
    consumer text NOT NULL,
    part integer NOT NULL,
    "position" bigint NOT NULL
);
CREATE TABLE public.holdfast_event_receipts (
    service text NOT NULL,
    consumer text NOT NULL,
    part integer NOT NULL,
    oldest bigint NOT NULL,
    newest bigint NOT NULL,
    ids text NOT NULL
);
CREATE TABLE public.holdfast_events (
    id bigint NOT NULL,
    service text NOT NULL,
    "position" bigint DEFAULT 0 NOT NULL,
    name text NOT NULL,
    key text NOT NULL,
    hash integer NOT NULL,
    payload text NOT NULL,
    trace text,
    created bigint NOT NULL,
    uid text,
    stamp bigint
);
ALTER TABLE public.holdfast_events ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.holdfast_events_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.holdfast_job_members (
    service text NOT NULL,
    member text NOT NULL,
    beat bigint NOT NULL
);
CREATE TABLE public.holdfast_job_queues (
    service text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    starts text DEFAULT '[]'::text NOT NULL,
    schedule text,
    next bigint,
    fired bigint,
    contested bigint
);
CREATE TABLE public.holdfast_jobs (
    id text NOT NULL COLLATE pg_catalog."C",
    service text NOT NULL COLLATE pg_catalog."C",
    name text NOT NULL COLLATE pg_catalog."C",
    state text NOT NULL,
    grp text NOT NULL COLLATE pg_catalog."C",
    rank integer NOT NULL,
    due bigint NOT NULL,
    key text COLLATE pg_catalog."C",
    slot text DEFAULT ''::text NOT NULL COLLATE pg_catalog."C",
    payload text NOT NULL,
    trace text,
    created bigint NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    interruptions integer DEFAULT 0 NOT NULL,
    owner text,
    cancelled integer DEFAULT 0 NOT NULL,
    error text
)
WITH (autovacuum_vacuum_scale_factor='0.01', autovacuum_vacuum_threshold='2000');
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
CREATE TABLE public.notes (
    what text,
    price integer
);
CREATE TABLE public.schema_versions (
    service text NOT NULL,
    version integer
);
CREATE TABLE public.waiting (
    id text
);
INSERT INTO public.holdfast_event_cursors VALUES ('shop', 'book', 0, 1, 'shop', 'e3abab5edb33', 1, 1315704921858, '1:1799124271270724', 0);
INSERT INTO public.holdfast_event_logs VALUES ('shop', 'e3abab5edb33', 1, 0, 1, 1799124271270724);
INSERT INTO public.holdfast_event_parked OVERRIDING SYSTEM VALUE VALUES (1, 'shop', 'book', 0, 'f3bf4b1da28b65695d851886-0', '{"position":1,"name":"shop.placed","key":"f3bf4b1da28b65695d851886-0","payload":"transformed [[\"price\"]]\n{\"price\":1250}","trace":"00-8dc90294ed49271373d3a941e01d1b55-94cf0cbaa5b54b21-00","created":1799124271251,"id":"f3bf4b1da28b65695d851886-0"}', 'retrying', 2, 1799124272853, 'Paused.');
INSERT INTO public.holdfast_event_readers VALUES ('shop', 'shop/book', 0, 1);
INSERT INTO public.holdfast_event_receipts VALUES ('shop', 'book', 0, 1799124271251, 1799124271251, 'f3bf4b1da28b65695d851886-0');
INSERT INTO public.holdfast_events OVERRIDING SYSTEM VALUE VALUES (1, 'shop', 1, 'shop.placed', '', 967160248, 'transformed [["price"]]
{"price":1250}', '00-8dc90294ed49271373d3a941e01d1b55-94cf0cbaa5b54b21-00', 1799124271251, 'f3bf4b1da28b65695d851886-0', 1799124271270724);
INSERT INTO public.holdfast_job_queues VALUES ('shop', 'ship', '[]', NULL, NULL, NULL, NULL);
INSERT INTO public.holdfast_jobs VALUES ('068b90a70250004a93a5b7d89e6ec9', 'shop', 'ship', 'delayed', '', 0, 1799124272278, NULL, '068b90a70250004a93a5b7d89e6ec9', 'transformed [["price"]]
{"price":1250}', '00-8dc90294ed49271373d3a941e01d1b55-94cf0cbaa5b54b21-00', 1799124271252, 1, 0, NULL, 0, 'Paused.');
INSERT INTO public.holdfast_migrations VALUES ('shop', 1, '09d6ce69404b03ed', 0);
INSERT INTO public.holdfast_migrations VALUES ('shop', 2, 'ddafb4743a8e39ea', 0);
INSERT INTO public.holdfast_migrations VALUES ('shop/coordinator', 1, 'c9c73c993218b08d', 0);
INSERT INTO public.holdfast_migrations VALUES ('shop/coordinator/children', 1, 'a68f847ed03537fe', 0);
INSERT INTO public.holdfast_migrations VALUES ('holdfast/jobs', 1, '3b05aecb8e2d0f58', 0);
INSERT INTO public.holdfast_migrations VALUES ('holdfast/jobs', 2, '63255521c9331353', 0);
INSERT INTO public.holdfast_migrations VALUES ('holdfast/events', 1, 'cc935fbe56c2880d', 0);
INSERT INTO public.holdfast_migrations VALUES ('holdfast/events/marks', 1, '05f19955773cd152', 0);
INSERT INTO public.holdfast_services VALUES ('shop', 'public', '{"table notes","table waiting"}', 'complete');
INSERT INTO public.holdfast_shop__child_log VALUES ('aa62fdd9de9c3fff58b1c32cdf9132bc', '7e45e0a5f9a72833a9d8182ded5165ba', 1799124271274, 4, 'waiting', NULL, NULL, '{"id":"aa62fdd9de9c3fff58b1c32cdf9132bc","input":{"price":1250},"inputTransforms":{"fields":{"price":{"own":[1082481239]}}},"traceparent":"00-8dc90294ed49271373d3a941e01d1b55-94cf0cbaa5b54b21-00","name":"deposit","kind":"saga","createdMs":1799124271274,"updatedMs":1799124271294,"dueMs":null,"version":4,"epoch":271283,"isLeased":false,"failures":0,"steps":[{"name":"announce","kind":"local","state":"done","attempts":1,"result":[{"numInsertedOrUpdatedRows":1}],"hasEffect":true},{"name":"go","kind":"signal","state":"waiting","attempts":1,"untilMs":null},{"name":"note","kind":"local","state":"pending","attempts":0,"isFinal":true}],"parent":{"id":"7e45e0a5f9a72833a9d8182ded5165ba","rootId":"7e45e0a5f9a72833a9d8182ded5165ba","familyId":"a7f0dedb31314156ac37402074e6fc6b","position":0,"isPivotGranted":false,"mustSucceed":false}}');
INSERT INTO public.holdfast_shop_families VALUES ('a7f0dedb31314156ac37402074e6fc6b', '7e45e0a5f9a72833a9d8182ded5165ba', '{"id":"a7f0dedb31314156ac37402074e6fc6b","parentId":"7e45e0a5f9a72833a9d8182ded5165ba","concurrency":1,"collectsFailures":false,"total":1,"startedCount":1,"committedCount":0,"failedCount":0,"active":[0],"pivotHolders":[],"isIrreversible":false}');
INSERT INTO public.holdfast_shop_log VALUES ('7e45e0a5f9a72833a9d8182ded5165ba', NULL, 1799124271261, 3, 'waiting', NULL, NULL, '{"id":"7e45e0a5f9a72833a9d8182ded5165ba","input":{"price":1250},"traceparent":"00-8dc90294ed49271373d3a941e01d1b55-94cf0cbaa5b54b21-00","name":"order","kind":"saga","createdMs":1799124271261,"updatedMs":1799124271282,"dueMs":null,"version":3,"epoch":271262,"isLeased":false,"failures":0,"steps":[{"name":"keep","kind":"step","state":"done","attempts":1,"result":{"price":1250},"transforms":{"fields":{"price":{"own":[1082481239]}}},"hasEffect":true},{"name":"deposit","kind":"children","state":"waiting","attempts":1,"familyId":"a7f0dedb31314156ac37402074e6fc6b","hasEffect":true},{"name":"rest","kind":"children","state":"pending","attempts":0}]}');
INSERT INTO public.holdfast_shop_log_identity VALUES (1, '6bbb96296216837026121089c75dd597');
INSERT INTO public.schema_versions VALUES ('shop', 2);
INSERT INTO public.schema_versions VALUES ('shop/coordinator', 1);
INSERT INTO public.schema_versions VALUES ('shop/coordinator/children', 1);
INSERT INTO public.schema_versions VALUES ('holdfast/jobs', 2);
INSERT INTO public.schema_versions VALUES ('holdfast/events', 1);
INSERT INTO public.schema_versions VALUES ('holdfast/events/marks', 1);
INSERT INTO public.waiting VALUES ('aa62fdd9de9c3fff58b1c32cdf9132bc');
SELECT pg_catalog.setval('public.holdfast_event_parked_id_seq', 1, true);
SELECT pg_catalog.setval('public.holdfast_events_id_seq', 1, true);
ALTER TABLE ONLY public.holdfast_event_cursors
    ADD CONSTRAINT holdfast_event_cursors_pkey PRIMARY KEY (service, consumer, part);
ALTER TABLE ONLY public.holdfast_event_logs
    ADD CONSTRAINT holdfast_event_logs_pkey PRIMARY KEY (service);
ALTER TABLE ONLY public.holdfast_event_members
    ADD CONSTRAINT holdfast_event_members_pkey PRIMARY KEY (service, consumer, member);
ALTER TABLE ONLY public.holdfast_event_parked
    ADD CONSTRAINT holdfast_event_parked_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.holdfast_event_readers
    ADD CONSTRAINT holdfast_event_readers_pkey PRIMARY KEY (service, consumer, part);
ALTER TABLE ONLY public.holdfast_events
    ADD CONSTRAINT holdfast_events_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.holdfast_job_members
    ADD CONSTRAINT holdfast_job_members_pkey PRIMARY KEY (service, member);
ALTER TABLE ONLY public.holdfast_job_queues
    ADD CONSTRAINT holdfast_job_queues_pkey PRIMARY KEY (service, name);
ALTER TABLE ONLY public.holdfast_jobs
    ADD CONSTRAINT holdfast_jobs_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.holdfast_migrations
    ADD CONSTRAINT holdfast_migrations_pkey PRIMARY KEY (service, version);
ALTER TABLE ONLY public.holdfast_services
    ADD CONSTRAINT holdfast_services_pkey PRIMARY KEY (service);
ALTER TABLE ONLY public.holdfast_shop__child_log
    ADD CONSTRAINT holdfast_shop__child_log_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.holdfast_shop_families
    ADD CONSTRAINT holdfast_shop_families_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.holdfast_shop_log_identity
    ADD CONSTRAINT holdfast_shop_log_identity_pkey PRIMARY KEY (one);
ALTER TABLE ONLY public.holdfast_shop_log
    ADD CONSTRAINT holdfast_shop_log_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.schema_versions
    ADD CONSTRAINT schema_versions_pkey PRIMARY KEY (service);
CREATE INDEX holdfast_event_parked_due ON public.holdfast_event_parked USING btree (service, consumer, part, due);
CREATE INDEX holdfast_event_parked_key ON public.holdfast_event_parked USING btree (service, consumer, part, key, id);
CREATE INDEX holdfast_event_receipts_newest ON public.holdfast_event_receipts USING btree (service, newest);
CREATE INDEX holdfast_events_position ON public.holdfast_events USING btree (service, "position", id);
CREATE INDEX holdfast_jobs_dead ON public.holdfast_jobs USING btree (service, name, id) WHERE (state = 'dead'::text);
CREATE INDEX holdfast_jobs_delayed ON public.holdfast_jobs USING btree (service, name, due) WHERE (state = 'delayed'::text);
CREATE UNIQUE INDEX holdfast_jobs_key ON public.holdfast_jobs USING btree (service, name, key, slot) WHERE (key IS NOT NULL);
CREATE INDEX holdfast_jobs_ready ON public.holdfast_jobs USING btree (service, name, grp, rank, due, id) WHERE (state = 'ready'::text);
CREATE INDEX holdfast_jobs_running ON public.holdfast_jobs USING btree (service, name) WHERE (state = 'running'::text);
CREATE INDEX holdfast_jobs_suspect ON public.holdfast_jobs USING btree (service, name, due) WHERE (state = 'suspect'::text);
CREATE INDEX holdfast_shop__child_due ON public.holdfast_shop__child_log USING btree (due) WHERE (due IS NOT NULL);
CREATE INDEX holdfast_shop__child_key ON public.holdfast_shop__child_log USING btree (key);
CREATE INDEX holdfast_shop__child_stuck ON public.holdfast_shop__child_log USING btree (created) WHERE (state = 'stuck'::text);
CREATE INDEX holdfast_shop_families_key ON public.holdfast_shop_families USING btree (key);
CREATE INDEX holdfast_shop_log_created ON public.holdfast_shop_log USING btree (created);
CREATE INDEX holdfast_shop_log_due ON public.holdfast_shop_log USING btree (due) WHERE (due IS NOT NULL);
CREATE INDEX holdfast_shop_log_finished ON public.holdfast_shop_log USING btree (finished) WHERE (finished IS NOT NULL);
CREATE UNIQUE INDEX holdfast_shop_log_key ON public.holdfast_shop_log USING btree (key) WHERE (key IS NOT NULL);
CREATE INDEX holdfast_shop_log_stuck ON public.holdfast_shop_log USING btree (created) WHERE (state = 'stuck'::text);
