-- Written by release fe5d7865: staff ran alone first, forum under serve, and a token of ada was revoked.
CREATE SCHEMA forum;
CREATE SCHEMA holdfast;
CREATE TABLE forum.holdfast_migrations (
    service text NOT NULL,
    version integer NOT NULL,
    checksum text NOT NULL,
    breaking integer NOT NULL
);
CREATE TABLE forum.holdfast_service_schema (
);
CREATE TABLE forum.schema_versions (
    service text NOT NULL,
    version integer
);
CREATE TABLE forum.users (
    name text
);
CREATE TABLE holdfast.holdfast_migrations (
    service text NOT NULL,
    version integer NOT NULL,
    checksum text NOT NULL,
    breaking integer NOT NULL
);
CREATE TABLE holdfast.holdfast_notifications (
    topic text NOT NULL,
    token text NOT NULL,
    sent_ms bigint NOT NULL
);
CREATE TABLE holdfast.holdfast_revocations (
    number bigint NOT NULL,
    user_id text NOT NULL,
    until_ms bigint NOT NULL
);
CREATE TABLE holdfast.holdfast_service_schema (
);
CREATE TABLE holdfast.schema_versions (
    service text NOT NULL,
    version integer
);
CREATE TABLE public.holdfast_migrations (
    service text NOT NULL,
    version integer NOT NULL,
    checksum text NOT NULL,
    breaking integer NOT NULL
);
CREATE TABLE public.schema_versions (
    service text NOT NULL,
    version integer
);
CREATE TABLE public.users (
    name text
);
INSERT INTO forum.holdfast_migrations VALUES ('forum', 1, 'e92878a13a6a06ac', 0);
INSERT INTO forum.schema_versions VALUES ('forum', 1);
INSERT INTO forum.users VALUES ('forum of 0.4.0');
INSERT INTO holdfast.holdfast_migrations VALUES ('holdfast', 1, '21be64814d495c41', 0);
INSERT INTO holdfast.holdfast_revocations VALUES (1, 'ada', 1798000000000);
INSERT INTO holdfast.schema_versions VALUES ('holdfast', 1);
INSERT INTO public.holdfast_migrations VALUES ('staff', 1, 'e92878a13a6a06ac', 0);
INSERT INTO public.schema_versions VALUES ('staff', 1);
INSERT INTO public.users VALUES ('staff of 0.4.0');
ALTER TABLE ONLY forum.holdfast_migrations
    ADD CONSTRAINT holdfast_migrations_pkey PRIMARY KEY (service, version);
ALTER TABLE ONLY forum.schema_versions
    ADD CONSTRAINT schema_versions_pkey PRIMARY KEY (service);
ALTER TABLE ONLY holdfast.holdfast_migrations
    ADD CONSTRAINT holdfast_migrations_pkey PRIMARY KEY (service, version);
ALTER TABLE ONLY holdfast.holdfast_notifications
    ADD CONSTRAINT holdfast_notifications_pkey PRIMARY KEY (topic);
ALTER TABLE ONLY holdfast.holdfast_revocations
    ADD CONSTRAINT holdfast_revocations_pkey PRIMARY KEY (number);
ALTER TABLE ONLY holdfast.schema_versions
    ADD CONSTRAINT schema_versions_pkey PRIMARY KEY (service);
ALTER TABLE ONLY public.holdfast_migrations
    ADD CONSTRAINT holdfast_migrations_pkey PRIMARY KEY (service, version);
ALTER TABLE ONLY public.schema_versions
    ADD CONSTRAINT schema_versions_pkey PRIMARY KEY (service);
GRANT USAGE ON SCHEMA forum TO PUBLIC;
GRANT USAGE ON SCHEMA holdfast TO PUBLIC;
