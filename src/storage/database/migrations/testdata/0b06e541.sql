CREATE TABLE public.prices (
    id integer NOT NULL,
    cents integer,
    is_sale boolean,
    note json
);
ALTER TABLE public.prices ALTER COLUMN id ADD GENERATED ALWAYS AS IDENTITY (
    SEQUENCE NAME public.prices_id_seq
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
INSERT INTO public.prices OVERRIDING SYSTEM VALUE VALUES (1, 5, true, '{"a":1}');
INSERT INTO public.schema_versions VALUES ('test', 2);
SELECT pg_catalog.setval('public.prices_id_seq', 1, true);
ALTER TABLE ONLY public.prices
    ADD CONSTRAINT prices_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.schema_versions
    ADD CONSTRAINT schema_versions_pkey PRIMARY KEY (service);
