-- What only a database at level 18 can hold.
CREATE ROLE keepers;
CREATE ROLE night NOINHERIT;
CREATE ROLE chief LOGIN CREATEROLE;
GRANT keepers TO night WITH INHERIT TRUE, SET FALSE;
GRANT keepers TO chief WITH ADMIN TRUE, INHERIT FALSE;
GRANT pg_maintain TO keepers;
SET ROLE chief;
CREATE ROLE helper;
GRANT keepers TO helper;
RESET ROLE;

CREATE DATABASE hotel;
\connect hotel
CREATE EXTENSION btree_gist;
CREATE DOMAIN price AS numeric CONSTRAINT priced NOT NULL CHECK (VALUE >= 0);
CREATE TABLE rooms (
    number int,
    during daterange,
    net numeric,
    deposit price DEFAULT 0,
    gross numeric GENERATED ALWAYS AS (net * 1.07),
    label text GENERATED ALWAYS AS ('room ' || number::text) STORED,
    PRIMARY KEY (number, during WITHOUT OVERLAPS)
);
CREATE TABLE guests (id uuid DEFAULT uuidv7() PRIMARY KEY, name text CONSTRAINT named NOT NULL, phone text, patience interval DEFAULT 'infinity');
CREATE TABLE stays (
    room int NOT NULL NO INHERIT,
    during daterange,
    guest uuid REFERENCES guests NOT ENFORCED,
    beds int CHECK (beds < 4) NOT ENFORCED,
    UNIQUE (room, during WITHOUT OVERLAPS),
    FOREIGN KEY (room, PERIOD during) REFERENCES rooms
);
CREATE TABLE regulars (since date NOT NULL, CONSTRAINT reachable NOT NULL phone) INHERITS (guests);
CREATE TABLE bills (day date NOT NULL, amount int, doubled int GENERATED ALWAYS AS (amount * 2)) PARTITION BY RANGE (day);
CREATE TABLE bills_2025 PARTITION OF bills (amount NOT NULL) FOR VALUES FROM ('2025-01-01') TO ('2026-01-01');
CREATE VIEW dear AS SELECT number, gross FROM rooms WHERE gross > 100;

INSERT INTO rooms VALUES (1, '[2025-01-01,2025-07-01)', 90), (1, '[2025-07-01,)', 120);
INSERT INTO guests VALUES ('01970000-0000-7000-8000-000000000001', 'Ann');
INSERT INTO stays VALUES (1, '[2025-06-20,2025-07-10)', '01970000-0000-7000-8000-000000000002', 9);
INSERT INTO bills VALUES ('2025-07-10', 2100);
ALTER TABLE guests ADD CONSTRAINT called NOT NULL phone NOT VALID;

GRANT MAINTAIN ON rooms TO night;
GRANT ALL ON stays TO keepers;
ALTER DEFAULT PRIVILEGES GRANT MAINTAIN, SELECT ON TABLES TO keepers;
