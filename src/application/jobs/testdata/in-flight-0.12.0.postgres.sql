-- The database of testing/in-flight.ts, as 0.12.0 left it at a kill -9. Its times are in the past. Never rewrite it.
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
CREATE TABLE public.notes (
    what text
);
CREATE TABLE public.schema_versions (
    service text NOT NULL,
    version integer
);
INSERT INTO public.holdfast_job_members VALUES ('desk', '99c48373bb90f396', 5);
INSERT INTO public.holdfast_job_queues VALUES ('desk', 'note', '[]', NULL, NULL, NULL, NULL);
INSERT INTO public.holdfast_job_queues VALUES ('desk', 'mail', '[]', NULL, NULL, NULL, NULL);
INSERT INTO public.holdfast_job_queues VALUES ('desk', 'hourly', '[]', '0 * * * * (Europe/Berlin)', 1704074400000, 1704070800000, NULL);
INSERT INTO public.holdfast_jobs VALUES ('06330a23ef28003a5b012499a836f3', 'desk', 'hourly', 'running', '', 0, 1704070806474, NULL, '06330a23ef28003a5b012499a836f3', '1704070800000', NULL, 1704070806474, 0, 0, '99c48373bb90f396', 0, NULL);
INSERT INTO public.holdfast_jobs VALUES ('06330a2406cc00e357238066b54f0c', 'desk', 'note', 'delayed', 'b', -3, 1704074407987, 'later', '', '{"org":"b","what":"delayed"}', NULL, 1704070807987, 0, 0, NULL, 0, NULL);
INSERT INTO public.holdfast_jobs VALUES ('06330a24065400f521640dacd62c85', 'desk', 'note', 'dead', 'a', 0, 1704070807957, NULL, '06330a24065400f521640dacd62c85', '{"org":"a","what":"dead"}', NULL, 1704070807957, 1, 0, NULL, 0, 'Rejected.');
INSERT INTO public.holdfast_jobs VALUES ('06330a2407e000608b59509d7cce16', 'desk', 'mail', 'running', '', 0, 1704070808056, NULL, '06330a2407e000608b59509d7cce16', '{"org":"a","what":"running"}', NULL, 1704070808056, 0, 0, '99c48373bb90f396', 0, NULL);
INSERT INTO public.holdfast_jobs VALUES ('06330a24069c00794ddbbc45d287e0', 'desk', 'note', 'delayed', 'a', 0, 1704070874074, NULL, '06330a24069c00794ddbbc45d287e0', '{"org":"a","what":"retrying"}', NULL, 1704070807975, 1, 0, NULL, 0, 'Broken.');
INSERT INTO public.holdfast_jobs VALUES ('06330a24081800ccab60a4567cf4e5', 'desk', 'mail', 'running', '', 0, 1704070808070, 'gone', '06330a24081800ccab60a4567cf4e5', '{"org":"a","what":"cancelled"}', NULL, 1704070808070, 0, 0, '99c48373bb90f396', 1, NULL);
INSERT INTO public.holdfast_jobs VALUES ('06330a24201000fc9177eb242f5858', 'desk', 'mail', 'ready', '', 0, 1704070809604, NULL, '', '{"org":"b","what":"ready"}', NULL, 1704070809604, 0, 0, NULL, 0, NULL);
INSERT INTO public.holdfast_migrations VALUES ('desk', 1, 'a3cc8c94e3ab1ffe', 0);
INSERT INTO public.holdfast_migrations VALUES ('holdfast/jobs', 1, '3b05aecb8e2d0f58', 0);
INSERT INTO public.holdfast_migrations VALUES ('holdfast/jobs', 2, '63255521c9331353', 0);
INSERT INTO public.holdfast_services VALUES ('desk', 'public', '{"table notes"}', 'complete');
INSERT INTO public.schema_versions VALUES ('desk', 1);
INSERT INTO public.schema_versions VALUES ('holdfast/jobs', 2);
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
ALTER TABLE ONLY public.schema_versions
    ADD CONSTRAINT schema_versions_pkey PRIMARY KEY (service);
CREATE INDEX holdfast_jobs_dead ON public.holdfast_jobs USING btree (service, name, id) WHERE (state = 'dead'::text);
CREATE INDEX holdfast_jobs_delayed ON public.holdfast_jobs USING btree (service, name, due) WHERE (state = 'delayed'::text);
CREATE UNIQUE INDEX holdfast_jobs_key ON public.holdfast_jobs USING btree (service, name, key, slot) WHERE (key IS NOT NULL);
CREATE INDEX holdfast_jobs_ready ON public.holdfast_jobs USING btree (service, name, grp, rank, due, id) WHERE (state = 'ready'::text);
CREATE INDEX holdfast_jobs_running ON public.holdfast_jobs USING btree (service, name) WHERE (state = 'running'::text);
CREATE INDEX holdfast_jobs_suspect ON public.holdfast_jobs USING btree (service, name, due) WHERE (state = 'suspect'::text);
