-- The database of testing/refunds.ts, as 0.12.0 left it at a kill -9. Its times are in the past. Never rewrite it.
CREATE TABLE public.holdfast_desk_log (
    id text NOT NULL,
    key text,
    created bigint NOT NULL,
    version bigint NOT NULL,
    state text NOT NULL,
    due bigint,
    finished bigint,
    data text NOT NULL
);
CREATE TABLE public.holdfast_desk_log_identity (
    one integer NOT NULL,
    id text NOT NULL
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
CREATE TABLE public.notes (
    saga text,
    what text
);
CREATE TABLE public.schema_versions (
    service text NOT NULL,
    version integer
);
INSERT INTO public.holdfast_desk_log VALUES ('61f87100aaee9d1f2ba15d7ebe8600ca', 'tOiAwy6ED0-bGn2c1_WNwc98Wg5grEANv9ARNLjFRbY', 1704070743641, 3, 'waiting', NULL, NULL, '{"id":"61f87100aaee9d1f2ba15d7ebe8600ca","input":{"org":"a","stopsAt":"approval"},"name":"refund","kind":"saga","createdMs":1704070743641,"updatedMs":1704070743664,"dueMs":null,"version":3,"epoch":743642,"isLeased":false,"failures":0,"steps":[{"name":"hold","kind":"local","state":"done","attempts":1,"result":"hold","hasEffect":true},{"name":"approval","kind":"signal","state":"waiting","attempts":1,"untilMs":null},{"name":"cool-off","kind":"sleep","state":"pending","attempts":0},{"name":"pay","kind":"step","state":"pending","attempts":0},{"name":"close","kind":"local","state":"pending","attempts":0,"isFinal":true}]}');
INSERT INTO public.holdfast_desk_log VALUES ('a86bee6a2c508eb30da178c14c34ad22', 'UV2r4zbmum3pWP4krjywM5RPRymkuB08jv-FU954O9I', 1704070743735, 8, 'committed', NULL, 1704070743828, '{"id":"a86bee6a2c508eb30da178c14c34ad22","input":{"org":"a","stopsAt":"nowhere"},"name":"refund","kind":"saga","createdMs":1704070743735,"updatedMs":1704070743828,"dueMs":null,"version":8,"epoch":1487535,"isLeased":false,"failures":0,"steps":[{"name":"hold","kind":"local","state":"done","attempts":1,"result":"hold","hasEffect":true},{"name":"approval","kind":"signal","state":"done","attempts":1,"untilMs":null,"signal":{"payload":true},"result":true,"hasEffect":false},{"name":"cool-off","kind":"sleep","state":"done","attempts":1,"untilMs":1704070743814,"hasEffect":false},{"name":"pay","kind":"step","state":"done","attempts":1,"hasEffect":true},{"name":"close","kind":"local","state":"done","attempts":1,"isFinal":true,"result":"close","hasEffect":true}],"decision":"commit","finishedMs":1704070743828}');
INSERT INTO public.holdfast_desk_log VALUES ('44aaabece3533900efc0812e4ddc98bb', 'ZBazlDfnpmO4A0ttDgWjuCwKYrjc_Rf8_8XHEHPDYS8', 1704070743676, 9, 'running', 1704070750777, NULL, '{"id":"44aaabece3533900efc0812e4ddc98bb","input":{"org":"b","stopsAt":"pay"},"name":"refund","kind":"saga","createdMs":1704070743676,"updatedMs":1704070745777,"dueMs":1704070750777,"version":9,"epoch":743677,"isLeased":true,"failures":0,"steps":[{"name":"hold","kind":"local","state":"done","attempts":1,"result":"hold","hasEffect":true},{"name":"approval","kind":"signal","state":"done","attempts":1,"signal":{"payload":true},"untilMs":null,"result":true,"hasEffect":false},{"name":"cool-off","kind":"sleep","state":"done","attempts":1,"untilMs":1704070743735,"hasEffect":false},{"name":"pay","kind":"step","state":"running","attempts":1},{"name":"close","kind":"local","state":"pending","attempts":0,"isFinal":true}]}');
INSERT INTO public.holdfast_desk_log VALUES ('5786057f7e8f391bdd49a7a42b4aaf19', 'wa4zzB7UNU4IxxBaSbxhPFea_IG-NKjknhmzgfryvic', 1704070743648, 5, 'waiting', 1704074343735, NULL, '{"id":"5786057f7e8f391bdd49a7a42b4aaf19","input":{"org":"a","stopsAt":"cool-off"},"name":"refund","kind":"saga","createdMs":1704070743648,"updatedMs":1704070743735,"dueMs":1704074343735,"version":5,"epoch":743649,"isLeased":false,"failures":0,"steps":[{"name":"hold","kind":"local","state":"done","attempts":1,"result":"hold","hasEffect":true},{"name":"approval","kind":"signal","state":"done","attempts":1,"signal":{"payload":true},"untilMs":null,"result":true,"hasEffect":false},{"name":"cool-off","kind":"sleep","state":"waiting","attempts":1,"untilMs":1704074343735},{"name":"pay","kind":"step","state":"pending","attempts":0},{"name":"close","kind":"local","state":"pending","attempts":0,"isFinal":true}]}');
INSERT INTO public.holdfast_desk_log VALUES ('96fb17b72fd101753f571c491a9742ff', 'C-L5DEXUgR4cW5klRM8wawWOspbO_lTiWM5peWg2ra0', 1704070743578, 11, 'running', 1704070746746, NULL, '{"id":"96fb17b72fd101753f571c491a9742ff","input":{"org":"a","stopsAt":"hold"},"name":"refund","kind":"saga","createdMs":1704070743578,"updatedMs":1704070745146,"dueMs":1704070746746,"version":11,"epoch":3720672,"isLeased":false,"failures":5,"steps":[{"name":"hold","kind":"local","state":"running","attempts":5,"error":"Broken."},{"name":"approval","kind":"signal","state":"pending","attempts":0,"signal":{"payload":true}},{"name":"cool-off","kind":"sleep","state":"pending","attempts":0},{"name":"pay","kind":"step","state":"pending","attempts":0},{"name":"close","kind":"local","state":"pending","attempts":0,"isFinal":true}]}');
INSERT INTO public.holdfast_desk_log VALUES ('711f336471c2346c7058f6de2ed9e20e', 'zt6udF-RMoisDaG52zMVqEsr_co4LBBBzEKoj5abcGQ', 1704070743695, 15, 'compensating', 1704070746940, NULL, '{"id":"711f336471c2346c7058f6de2ed9e20e","input":{"org":"a","stopsAt":"free"},"name":"refund","kind":"saga","createdMs":1704070743695,"updatedMs":1704070745340,"dueMs":1704070746940,"version":15,"epoch":3721592,"isLeased":false,"failures":5,"steps":[{"name":"hold","kind":"local","state":"compensating","attempts":1,"result":"hold","hasEffect":true,"compensationAttempts":5,"error":"Broken."},{"name":"approval","kind":"signal","state":"done","attempts":1,"signal":{"payload":false},"untilMs":null,"result":false,"hasEffect":false},{"name":"cool-off","kind":"sleep","state":"done","attempts":1,"untilMs":1704070743778,"hasEffect":false},{"name":"pay","kind":"step","state":"failed","attempts":1,"error":"Declined.","isInDoubt":false},{"name":"close","kind":"local","state":"pending","attempts":0,"isFinal":true}],"decision":"abort","cause":{"code":"aborted","message":"Declined.","step":"pay"}}');
INSERT INTO public.holdfast_desk_log_identity VALUES (1, '72823549d45e4c1805b7c6fa37fbab94');
INSERT INTO public.holdfast_migrations VALUES ('desk', 1, '6d7d74bca30636d6', 0);
INSERT INTO public.holdfast_migrations VALUES ('desk/coordinator', 1, 'fa6f5481201836b3', 0);
INSERT INTO public.holdfast_services VALUES ('desk', 'public', '{"table notes"}', 'complete');
INSERT INTO public.notes VALUES ('approval', 'hold');
INSERT INTO public.notes VALUES ('cool-off', 'hold');
INSERT INTO public.notes VALUES ('pay', 'hold');
INSERT INTO public.notes VALUES ('free', 'hold');
INSERT INTO public.notes VALUES ('nowhere', 'hold');
INSERT INTO public.notes VALUES ('nowhere', 'close');
INSERT INTO public.schema_versions VALUES ('desk', 1);
INSERT INTO public.schema_versions VALUES ('desk/coordinator', 1);
ALTER TABLE ONLY public.holdfast_desk_log_identity
    ADD CONSTRAINT holdfast_desk_log_identity_pkey PRIMARY KEY (one);
ALTER TABLE ONLY public.holdfast_desk_log
    ADD CONSTRAINT holdfast_desk_log_pkey PRIMARY KEY (id);
ALTER TABLE ONLY public.holdfast_migrations
    ADD CONSTRAINT holdfast_migrations_pkey PRIMARY KEY (service, version);
ALTER TABLE ONLY public.holdfast_services
    ADD CONSTRAINT holdfast_services_pkey PRIMARY KEY (service);
ALTER TABLE ONLY public.schema_versions
    ADD CONSTRAINT schema_versions_pkey PRIMARY KEY (service);
CREATE INDEX holdfast_desk_log_created ON public.holdfast_desk_log USING btree (created);
CREATE INDEX holdfast_desk_log_due ON public.holdfast_desk_log USING btree (due) WHERE (due IS NOT NULL);
CREATE INDEX holdfast_desk_log_finished ON public.holdfast_desk_log USING btree (finished) WHERE (finished IS NOT NULL);
CREATE UNIQUE INDEX holdfast_desk_log_key ON public.holdfast_desk_log USING btree (key) WHERE (key IS NOT NULL);
CREATE INDEX holdfast_desk_log_stuck ON public.holdfast_desk_log USING btree (created) WHERE (state = 'stuck'::text);
