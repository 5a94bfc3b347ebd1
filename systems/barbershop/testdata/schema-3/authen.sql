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
CREATE TABLE public.changes (
    user_id integer NOT NULL,
    at_ms bigint NOT NULL,
    until_ms bigint DEFAULT 0 NOT NULL
);
CREATE TABLE public.schema_versions (
    service text NOT NULL,
    version integer
);
CREATE TABLE public.sign_in_attempts (
    subject text NOT NULL,
    count integer NOT NULL,
    ends_at_ms bigint NOT NULL
);
CREATE TABLE public.signing_keys (
    id text NOT NULL,
    secret text NOT NULL,
    created_at_ms bigint NOT NULL
);
CREATE TABLE public.users (
    id integer NOT NULL,
    username text NOT NULL,
    password text NOT NULL,
    first_name text NOT NULL,
    last_name text NOT NULL,
    user_type text NOT NULL,
    rating_tenths integer DEFAULT 0 NOT NULL,
    session integer DEFAULT 0 NOT NULL
);
ALTER TABLE public.users ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.users_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
INSERT INTO public.changes VALUES (3, 1798230487251, 1798230487251);
INSERT INTO public.changes VALUES (4, 1798230487529, 1798230487529);
INSERT INTO public.schema_versions VALUES ('authen', 3);
INSERT INTO public.sign_in_attempts VALUES ('OVIc1YCH9Gs0JjHTBWKozufzx4xBbUujHGG1dSev0FQ', 0, 1798231087125);
INSERT INTO public.sign_in_attempts VALUES ('SzrtChm9EPD7JvEoB01Q9iDo5P72VphuueP4PLNqWao', 0, 1798231087125);
INSERT INTO public.sign_in_attempts VALUES ('eZes0jIdhVIANvWhmvRt0yTgLuZTrdb8JFBXfEcnIB8', 0, 1798231087210);
INSERT INTO public.sign_in_attempts VALUES ('i8N26yeyOOID6-6ewA4lYv76HEIoNl9Zabb0v8FBAIg', 0, 1798231087210);
INSERT INTO public.sign_in_attempts VALUES ('03MJNSWOcCm7L5lyoISt7AYtATsh9u1OqfiR1TH1eec', 0, 1798231087343);
INSERT INTO public.sign_in_attempts VALUES ('aWFiig6QoBVC4RFh9cn8sLZDZDO941h9J1CGb3WIDP4', 0, 1798231087343);
INSERT INTO public.sign_in_attempts VALUES ('BxuOA6k9F011Ks3OS1rLfIoajZMqt94MPRmTA2WVKw4', 1, 1798231087029);
INSERT INTO public.sign_in_attempts VALUES ('UVEYi0YF-CjNy1Yim9Qd12WygXDb56s9pcT0K_ei_mk', 1, 1798231087029);
INSERT INTO public.sign_in_attempts VALUES ('taPdnclIvJhrw6QAE6HW008EP_gtuyzSvlf-X16SbLI', 1, 1798231087029);
INSERT INTO public.users OVERRIDING SYSTEM VALUE VALUES (1, 'anna', '$argon2id$v=19$m=19456,t=2,p=1$tWUBJYQGgc0dn94ajpH16g$NxEHst33zKhUTWuykAf+eyngTYbBK0ITxAtQYsw1tR0', 'Anna', 'Dunn', 'customer', 0, 0);
INSERT INTO public.users OVERRIDING SYSTEM VALUE VALUES (3, 'root', '$argon2id$v=19$m=19456,t=2,p=1$sj8Pj7TG6rSfMRpCUO3EEw$5AwI197dpxF9kxcH3z7XlJrrGyG+3E+2xb/CaT9Vcj8', 'Anna', 'Dunn', 'admin', 0, 1);
INSERT INTO public.users OVERRIDING SYSTEM VALUE VALUES (2, 'Bén', '$argon2id$v=19$m=19456,t=2,p=1$Lm1b5auiESwlnXMZYURxKw$Ie31XAXUNN70lF7FAI7VhKgxIYwdCzn8YtViVruWgVw', 'Anna', 'Dunn', 'employee', 45, 0);
SELECT pg_catalog.setval('public.users_id_seq', 4, true);
ALTER TABLE ONLY public.changes
    ADD CONSTRAINT changes_at_ms_key UNIQUE (at_ms);
ALTER TABLE ONLY public.changes
    ADD CONSTRAINT changes_pkey PRIMARY KEY (user_id);
ALTER TABLE ONLY public.schema_versions
    ADD CONSTRAINT schema_versions_pkey PRIMARY KEY (service);
ALTER TABLE ONLY public.sign_in_attempts
    ADD CONSTRAINT sign_in_attempts_pkey PRIMARY KEY (subject);
ALTER TABLE ONLY public.signing_keys
    ADD CONSTRAINT signing_keys_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.users
    ADD CONSTRAINT users_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.users
    ADD CONSTRAINT users_username_key UNIQUE (username);
CREATE INDEX sign_in_attempts_by_end ON public.sign_in_attempts USING btree (ends_at_ms);
CREATE INDEX users_by_type ON public.users USING btree (user_type, id);
