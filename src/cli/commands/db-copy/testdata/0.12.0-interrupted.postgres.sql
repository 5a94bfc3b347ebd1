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
CREATE SCHEMA forum;
CREATE SCHEMA staff;
SET default_tablespace = '';
SET default_table_access_method = heap;
CREATE TABLE forum.holdfast_migrations (
    service text NOT NULL,
    version integer NOT NULL,
    checksum text NOT NULL,
    breaking integer NOT NULL
);
CREATE TABLE forum.holdfast_service_schema (
);
CREATE TABLE forum.holdfast_services (
    service text NOT NULL,
    default_schema text NOT NULL,
    objects text[] NOT NULL,
    state text NOT NULL
);
CREATE TABLE forum.schema_versions (
    service text NOT NULL,
    version integer
);
CREATE TABLE forum.users (
    name text
);
CREATE TABLE staff.holdfast_migrations (
    service text NOT NULL,
    version integer NOT NULL,
    checksum text NOT NULL,
    breaking integer NOT NULL
);
CREATE TABLE staff.holdfast_service_schema (
);
CREATE TABLE staff.holdfast_services (
    service text NOT NULL,
    default_schema text NOT NULL,
    objects text[] NOT NULL,
    state text NOT NULL
);
CREATE TABLE staff.schema_versions (
    service text NOT NULL,
    version integer
);
CREATE TABLE staff.users (
    name text
);
INSERT INTO forum.holdfast_migrations VALUES ('forum/db-copy', 1, '01cc74d51e6836f8', 0);
INSERT INTO forum.holdfast_migrations VALUES ('forum', 1, 'e92878a13a6a06ac', 0);
INSERT INTO forum.holdfast_migrations VALUES ('forum/db-copy', 2, 'a59c049d4f20978a', 0);
INSERT INTO forum.holdfast_services VALUES ('forum', 'public', '{}', 'complete');
INSERT INTO forum.schema_versions VALUES ('forum', 1);
INSERT INTO forum.schema_versions VALUES ('forum/db-copy', 2);
INSERT INTO forum.users VALUES ('bob');
INSERT INTO staff.holdfast_migrations VALUES ('staff/db-copy', 1, '01cc74d51e6836f8', 0);
INSERT INTO staff.holdfast_migrations VALUES ('staff', 1, 'e92878a13a6a06ac', 0);
INSERT INTO staff.holdfast_migrations VALUES ('staff/db-copy', 2, 'bd0a53acb07d520c', 0);
INSERT INTO staff.holdfast_services VALUES ('staff', 'public', '{}', 'complete');
INSERT INTO staff.schema_versions VALUES ('staff', 1);
INSERT INTO staff.schema_versions VALUES ('staff/db-copy', 2);
INSERT INTO staff.users VALUES ('ada');
ALTER TABLE ONLY forum.holdfast_migrations
    ADD CONSTRAINT holdfast_migrations_pkey PRIMARY KEY (service, version);
ALTER TABLE ONLY forum.holdfast_services
    ADD CONSTRAINT holdfast_services_pkey PRIMARY KEY (service);
ALTER TABLE ONLY forum.schema_versions
    ADD CONSTRAINT schema_versions_pkey PRIMARY KEY (service);
ALTER TABLE ONLY staff.holdfast_migrations
    ADD CONSTRAINT holdfast_migrations_pkey PRIMARY KEY (service, version);
ALTER TABLE ONLY staff.holdfast_services
    ADD CONSTRAINT holdfast_services_pkey PRIMARY KEY (service);
ALTER TABLE ONLY staff.schema_versions
    ADD CONSTRAINT schema_versions_pkey PRIMARY KEY (service);
GRANT USAGE ON SCHEMA forum TO PUBLIC;
GRANT USAGE ON SCHEMA staff TO PUBLIC;
