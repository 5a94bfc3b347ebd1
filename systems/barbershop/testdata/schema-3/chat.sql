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
CREATE TABLE public.changed_users (
    user_id integer NOT NULL,
    session integer,
    at_ms bigint NOT NULL
);
CREATE TABLE public.chats (
    id integer NOT NULL,
    identifier text NOT NULL,
    customer_id integer NOT NULL,
    employee_id integer NOT NULL,
    last_seq integer DEFAULT 0 NOT NULL,
    customer_read integer DEFAULT 0 NOT NULL,
    employee_read integer DEFAULT 0 NOT NULL,
    last_at_ms bigint DEFAULT 0 NOT NULL
);
ALTER TABLE public.chats ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.chats_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.messages (
    chat_id integer NOT NULL,
    seq integer NOT NULL,
    user_id integer NOT NULL,
    author text NOT NULL,
    text text NOT NULL,
    client_id text,
    at_ms bigint NOT NULL
);
CREATE TABLE public.schema_versions (
    service text NOT NULL,
    version integer
);
CREATE TABLE public.tickets (
    digest text NOT NULL,
    chat_id integer NOT NULL,
    user_id integer NOT NULL,
    session integer NOT NULL,
    ends_at_ms bigint NOT NULL
);
INSERT INTO public.changed_users VALUES (3, 1, 1798230487251);
INSERT INTO public.changed_users VALUES (4, NULL, 1798230487529);
INSERT INTO public.chats OVERRIDING SYSTEM VALUE VALUES (2, 'b479cbac', 1, 2, 0, 0, 0, 0);
INSERT INTO public.chats OVERRIDING SYSTEM VALUE VALUES (1, 'eced5588', 1, 2, 3, 2, 3, 1798230487509);
INSERT INTO public.messages VALUES (1, 1, 1, 'Anna D.', 'Do you have time? 💈', 'first', 1798230487479);
INSERT INTO public.messages VALUES (1, 2, 2, 'Anna D.', 'It''s free at 3; $1 \ größe', NULL, 1798230487485);
INSERT INTO public.messages VALUES (1, 3, 2, 'Anna D.', 'See you.', 'third', 1798230487509);
INSERT INTO public.schema_versions VALUES ('chat', 3);
INSERT INTO public.tickets VALUES ('sFYpVWcxWReIqKlsF2jJRYGGSlBBRQW8K-d7hBL4g78', 1, 1, 0, 1798230517524);
SELECT pg_catalog.setval('public.chats_id_seq', 3, true);
ALTER TABLE ONLY public.changed_users
    ADD CONSTRAINT changed_users_pkey PRIMARY KEY (user_id);
ALTER TABLE ONLY public.chats
    ADD CONSTRAINT chats_identifier_key UNIQUE (identifier);
ALTER TABLE ONLY public.chats
    ADD CONSTRAINT chats_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.messages
    ADD CONSTRAINT messages_chat_id_user_id_client_id_key UNIQUE (chat_id, user_id, client_id);
ALTER TABLE ONLY public.messages
    ADD CONSTRAINT messages_pkey PRIMARY KEY (chat_id, seq);
ALTER TABLE ONLY public.schema_versions
    ADD CONSTRAINT schema_versions_pkey PRIMARY KEY (service);
ALTER TABLE ONLY public.tickets
    ADD CONSTRAINT tickets_pkey PRIMARY KEY (digest);
CREATE INDEX changed_users_by_time ON public.changed_users USING btree (at_ms);
CREATE INDEX chats_by_customer ON public.chats USING btree (customer_id);
CREATE INDEX chats_by_employee ON public.chats USING btree (employee_id);
CREATE INDEX tickets_by_end ON public.tickets USING btree (ends_at_ms);
