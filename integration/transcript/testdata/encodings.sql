-- This file is in UTF-8, so that a client with LATIN1 sends two characters for an ä.
CREATE TABLE word (w text);
SET client_encoding = 'iso-8859-1';
INSERT INTO word VALUES ('ä') RETURNING length(w), pg_client_encoding();
INSERT INTO word VALUES (chr(8364)) RETURNING w;
COPY word FROM STDIN;
öü
\.
COPY word TO STDOUT;
COPY word TO STDOUT (ENCODING 'utf8');
DO $$ BEGIN RAISE NOTICE 'ä'; END $$;
SET client_encoding = 'none';
SET client_encoding = 'UTF8';
TABLE word;
SELECT convert_to('€ж', 'windows-1251'), convert_from('\x93fa967b', 'sjis'), convert('\xa4', 'latin9', 'utf8');
SELECT convert_from('\x4181', 'win1252');
DROP TABLE word;
