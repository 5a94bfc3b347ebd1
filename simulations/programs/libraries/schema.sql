CREATE TABLE accounts (id integer PRIMARY KEY, balance integer NOT NULL);
CREATE TABLE receipts (id text PRIMARY KEY DEFAULT gen_random_uuid(), at timestamptz DEFAULT now());
INSERT INTO accounts VALUES (1, 1000000), (2, 0);
