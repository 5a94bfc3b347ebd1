CREATE TABLE public.holdfast_migrations (
    service text NOT NULL,
    version integer NOT NULL,
    checksum text NOT NULL,
    breaking integer NOT NULL
);
CREATE TABLE public.ran (
    id bigint NOT NULL,
    what text
);
ALTER TABLE public.ran ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.ran_id_seq
    START WITH 1
    INCREMENT BY 1
    NO MINVALUE
    NO MAXVALUE
    CACHE 1
);
CREATE TABLE public.schema_versions (
    service text NOT NULL,
    version integer
);
INSERT INTO public.holdfast_migrations VALUES ('trace', 1, 'e827779bf4815d36', 0);
INSERT INTO public.holdfast_migrations VALUES ('named', 1, 'e235790ddd45f8a7', 0);
INSERT INTO public.holdfast_migrations VALUES ('named', 2, 'f55c697f0273c4ec', 0);
INSERT INTO public.holdfast_migrations VALUES ('named', -2, '["1_a","2_b"]', 0);
INSERT INTO public.holdfast_migrations VALUES ('named', 0, '[]', 0);
INSERT INTO public.holdfast_migrations VALUES ('markedHeadings', 1, '2a76d439db714ba8', 0);
INSERT INTO public.holdfast_migrations VALUES ('markedHeadings', -2, '["1_a"]', 0);
INSERT INTO public.holdfast_migrations VALUES ('markedHeadings', 0, '[]', 0);
INSERT INTO public.holdfast_migrations VALUES ('markedName', 1, 'e235790ddd45f8a7', 0);
INSERT INTO public.holdfast_migrations VALUES ('markedName', 2, 'f55c697f0273c4ec', 0);
INSERT INTO public.holdfast_migrations VALUES ('markedName', -2, '["1_a","1_a_down"]', 0);
INSERT INTO public.holdfast_migrations VALUES ('markedName', 0, '[]', 0);
INSERT INTO public.holdfast_migrations VALUES ('downgradeHeading', 1, '2a76d439db714ba8', 0);
INSERT INTO public.holdfast_migrations VALUES ('downgradeHeading', -2, '["1_a"]', 0);
INSERT INTO public.holdfast_migrations VALUES ('downgradeHeading', 0, '[]', 0);
INSERT INTO public.holdfast_migrations VALUES ('downgradeName', 1, 'e235790ddd45f8a7', 0);
INSERT INTO public.holdfast_migrations VALUES ('downgradeName', 2, 'f55c697f0273c4ec', 0);
INSERT INTO public.holdfast_migrations VALUES ('downgradeName', 3, '8b4f1083be13246a', 0);
INSERT INTO public.holdfast_migrations VALUES ('downgradeName', -2, '["1_a","1_a_downgrade","2_c"]', 0);
INSERT INTO public.holdfast_migrations VALUES ('downgradeName', 0, '[]', 0);
INSERT INTO public.holdfast_migrations VALUES ('splitName', 1, 'e235790ddd45f8a7', 0);
INSERT INTO public.holdfast_migrations VALUES ('splitName', 2, 'f55c697f0273c4ec', 0);
INSERT INTO public.holdfast_migrations VALUES ('splitName', 3, '8b4f1083be13246a', 0);
INSERT INTO public.holdfast_migrations VALUES ('splitName', -2, '["1_a","1_a_roll_back","2_c"]', 0);
INSERT INTO public.holdfast_migrations VALUES ('splitName', 0, '[]', 0);
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (1, 'a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (2, 'b');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (3, 'a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (4, 'b');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (5, 'a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (6, 'b');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (7, 'a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (8, 'b');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (9, 'a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (10, 'b');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (11, 'c');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (12, 'a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (13, 'b');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (14, 'c');
INSERT INTO public.schema_versions VALUES ('trace', 1);
INSERT INTO public.schema_versions VALUES ('named', 2);
INSERT INTO public.schema_versions VALUES ('markedHeadings', 1);
INSERT INTO public.schema_versions VALUES ('markedName', 2);
INSERT INTO public.schema_versions VALUES ('downgradeHeading', 1);
INSERT INTO public.schema_versions VALUES ('downgradeName', 3);
INSERT INTO public.schema_versions VALUES ('splitName', 3);
SELECT pg_catalog.setval('public.ran_id_seq', 14, true);
ALTER TABLE ONLY public.holdfast_migrations
    ADD CONSTRAINT holdfast_migrations_pkey PRIMARY KEY (service, version);
ALTER TABLE ONLY public.ran
    ADD CONSTRAINT ran_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.schema_versions
    ADD CONSTRAINT schema_versions_pkey PRIMARY KEY (service);
