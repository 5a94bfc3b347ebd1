SET statement_timeout = 0;
SET lock_timeout = 0;
SET idle_in_transaction_session_timeout = 0;
SET client_encoding = 'UTF8';
SET standard_conforming_strings = on;
SELECT pg_catalog.set_config('search_path', '', false);
SET check_function_bodies = false;
SET xmloption = content;
SET client_min_messages = warning;
SET row_security = off;
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE public.holdfast_idempotency (
    service text NOT NULL,
    id text NOT NULL,
    fingerprint text NOT NULL,
    created bigint NOT NULL,
    response text
);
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
CREATE TABLE public.schema_versions (
    service text NOT NULL,
    version integer
);
INSERT INTO public.holdfast_idempotency VALUES ('invoices', '["issue","ada","1"]', 'PWqRbobvupEFFU6pXdqNjaR98XPZMcI-ejRse6vYGj4', 1799460485412, '{"status":200,"body":"acme 1 by 0.12.0","userDigest":"qKvsEfB2Q8mwKwdE1CygZPYC-JHJGEIWZzwYcAijJnI"}');
INSERT INTO public.holdfast_idempotency VALUES ('invoices', '["note","ada","one"]', 'PWqRbobvupEFFU6pXdqNjaR98XPZMcI-ejRse6vYGj4', 1799460485485, '{"status":200,"body":"acme 1 by 0.12.0"}');
INSERT INTO public.holdfast_migrations VALUES ('holdfast/api', 1, '6282926bac1aab5e', 0);
INSERT INTO public.holdfast_services VALUES ('invoices', 'public', '{}', 'complete');
INSERT INTO public.schema_versions VALUES ('holdfast/api', 1);
ALTER TABLE ONLY public.holdfast_idempotency
    ADD CONSTRAINT holdfast_idempotency_pkey PRIMARY KEY (service, id);
ALTER TABLE ONLY public.holdfast_migrations
    ADD CONSTRAINT holdfast_migrations_pkey PRIMARY KEY (service, version);
ALTER TABLE ONLY public.holdfast_services
    ADD CONSTRAINT holdfast_services_pkey PRIMARY KEY (service);
ALTER TABLE ONLY public.schema_versions
    ADD CONSTRAINT schema_versions_pkey PRIMARY KEY (service);
CREATE INDEX holdfast_idempotency_created ON public.holdfast_idempotency USING btree (service, created);
