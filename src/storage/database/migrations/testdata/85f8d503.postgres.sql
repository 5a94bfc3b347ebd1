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
INSERT INTO public.holdfast_migrations VALUES ('plain', 1, 'e235790ddd45f8a7', 0);
INSERT INTO public.holdfast_migrations VALUES ('plain', 2, 'f55c697f0273c4ec', 0);
INSERT INTO public.holdfast_migrations VALUES ('postgrator', 1, 'e235790ddd45f8a7', 0);
INSERT INTO public.holdfast_migrations VALUES ('postgrator', 2, 'd189222a9d62c384', 0);
INSERT INTO public.holdfast_migrations VALUES ('postgrator', 3, 'f55c697f0273c4ec', 0);
INSERT INTO public.holdfast_migrations VALUES ('postgrator', 4, 'ea4da013b4cf00b6', 0);
INSERT INTO public.holdfast_migrations VALUES ('sections', 1, 'fcaae196f007518b', 0);
INSERT INTO public.holdfast_migrations VALUES ('comment', 1, 'e235790ddd45f8a7', 0);
INSERT INTO public.holdfast_migrations VALUES ('middle', 1, 'e235790ddd45f8a7', 0);
INSERT INTO public.holdfast_migrations VALUES ('middle', 2, '8b4f1083be13246a', 0);
INSERT INTO public.holdfast_migrations VALUES ('last', 1, 'e235790ddd45f8a7', 0);
INSERT INTO public.holdfast_migrations VALUES ('unclear', 1, 'e235790ddd45f8a7', 0);
INSERT INTO public.holdfast_migrations VALUES ('unclear', 2, 'f55c697f0273c4ec', 0);
INSERT INTO public.holdfast_migrations VALUES ('prisma', 1, 'f55c697f0273c4ec', 0);
INSERT INTO public.holdfast_migrations VALUES ('prisma', 2, 'e235790ddd45f8a7', 0);
INSERT INTO public.holdfast_migrations VALUES ('plain', 0, '[]', 0);
INSERT INTO public.holdfast_migrations VALUES ('postgrator', 0, '[]', 0);
INSERT INTO public.holdfast_migrations VALUES ('sections', 0, '[]', 0);
INSERT INTO public.holdfast_migrations VALUES ('comment', 0, '[]', 0);
INSERT INTO public.holdfast_migrations VALUES ('middle', 0, '["2_thumbs_down"]', 0);
INSERT INTO public.holdfast_migrations VALUES ('last', 0, '["2_thumbs_down"]', 0);
INSERT INTO public.holdfast_migrations VALUES ('unclear', 0, '[]', 0);
INSERT INTO public.holdfast_migrations VALUES ('prisma', 0, '[]', 0);
INSERT INTO public.holdfast_migrations VALUES ('headers', 1, '4f53cda18c2baa0c', 0);
INSERT INTO public.holdfast_migrations VALUES ('headers', 0, '[]', 0);
INSERT INTO public.holdfast_migrations VALUES ('headers', 2, '4f53cda18c2baa0c', 0);
INSERT INTO public.holdfast_migrations VALUES ('headers', 3, '8b4f1083be13246a', 0);
INSERT INTO public.holdfast_migrations VALUES ('cut', 1, 'e235790ddd45f8a7', 0);
INSERT INTO public.holdfast_migrations VALUES ('cut', 0, '[]', 0);
INSERT INTO public.holdfast_migrations VALUES ('reverted', 1, 'e235790ddd45f8a7', 0);
INSERT INTO public.holdfast_migrations VALUES ('reverted', 0, '[]', 0);
INSERT INTO public.holdfast_migrations VALUES ('reverted', 2, '8b4f1083be13246a', 0);
INSERT INTO public.holdfast_migrations VALUES ('revertedLast', 1, 'e235790ddd45f8a7', 0);
INSERT INTO public.holdfast_migrations VALUES ('revertedLast', 0, '[]', 0);
INSERT INTO public.holdfast_migrations VALUES ('tornDown', 1, 'e235790ddd45f8a7', 0);
INSERT INTO public.holdfast_migrations VALUES ('tornDown', 0, '[]', 0);
INSERT INTO public.holdfast_migrations VALUES ('tornDown', 2, 'bcc49260803a06af', 0);
INSERT INTO public.holdfast_migrations VALUES ('thumbs', 1, 'e235790ddd45f8a7', 0);
INSERT INTO public.holdfast_migrations VALUES ('thumbs', 0, '[]', 0);
INSERT INTO public.holdfast_migrations VALUES ('thumbs', 2, 'f55c697f0273c4ec', 0);
INSERT INTO public.holdfast_migrations VALUES ('pairs', 1, 'e235790ddd45f8a7', 0);
INSERT INTO public.holdfast_migrations VALUES ('pairs', 0, '[]', 0);
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (1, 'a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (2, 'b');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (3, 'a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (4, 'undo a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (5, 'b');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (6, 'undo b');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (7, 'a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (8, 'undo a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (9, 'a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (10, 'a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (11, 'c');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (12, 'a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (13, 'a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (14, 'b');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (15, 'b');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (16, 'a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (17, 'c');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (18, 'a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (19, 'a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (20, 'c');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (21, 'a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (22, 'a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (23, 'a');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (24, 'b');
INSERT INTO public.ran OVERRIDING SYSTEM VALUE VALUES (25, 'a');
INSERT INTO public.schema_versions VALUES ('trace', 1);
INSERT INTO public.schema_versions VALUES ('plain', 2);
INSERT INTO public.schema_versions VALUES ('postgrator', 4);
INSERT INTO public.schema_versions VALUES ('sections', 1);
INSERT INTO public.schema_versions VALUES ('comment', 1);
INSERT INTO public.schema_versions VALUES ('middle', 2);
INSERT INTO public.schema_versions VALUES ('last', 1);
INSERT INTO public.schema_versions VALUES ('unclear', 2);
INSERT INTO public.schema_versions VALUES ('prisma', 2);
INSERT INTO public.schema_versions VALUES ('headers', 3);
INSERT INTO public.schema_versions VALUES ('cut', 1);
INSERT INTO public.schema_versions VALUES ('reverted', 2);
INSERT INTO public.schema_versions VALUES ('revertedLast', 1);
INSERT INTO public.schema_versions VALUES ('tornDown', 2);
INSERT INTO public.schema_versions VALUES ('thumbs', 2);
INSERT INTO public.schema_versions VALUES ('pairs', 1);
SELECT pg_catalog.setval('public.ran_id_seq', 25, true);
ALTER TABLE ONLY public.holdfast_migrations
    ADD CONSTRAINT holdfast_migrations_pkey PRIMARY KEY (service, version);
ALTER TABLE ONLY public.ran
    ADD CONSTRAINT ran_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.schema_versions
    ADD CONSTRAINT schema_versions_pkey PRIMARY KEY (service);
