-- What a block stores is what its statements gave, however many came after them.
CREATE SCHEMA long_blocks;
SET search_path TO long_blocks;
CREATE TABLE parent (id serial PRIMARY KEY);
CREATE TABLE child (parent int REFERENCES parent, note text);
BEGIN;
INSERT INTO parent SELECT FROM generate_series(1, 2);
INSERT INTO child VALUES (currval('parent_id_seq'), 'after two');
INSERT INTO parent SELECT FROM generate_series(1, 2);
COMMIT;
BEGIN ISOLATION LEVEL SERIALIZABLE;
INSERT INTO child VALUES (lastval(), 'of the block before');
INSERT INTO parent DEFAULT VALUES;
COMMIT;
SELECT * FROM child ORDER BY 1;
-- More than one entry of the log takes.
DO $$ BEGIN
  FOR i IN 101..5100 LOOP
    INSERT INTO parent VALUES (i);
    EXECUTE 'INSERT INTO child VALUES ($1, $2)' USING i, repeat('x', 4000);
  END LOOP;
END $$;
SELECT count(*), sum(length(note)) FROM child JOIN parent ON id = child.parent;
-- More statements than an entry has numbers for.
DO $$ BEGIN
  FOR i IN 1..66000 LOOP INSERT INTO child VALUES (NULL, gen_random_uuid()); END LOOP;
  ALTER TABLE child ADD later int;
END $$;
SELECT count(DISTINCT note) FROM child WHERE parent IS NULL;
SET client_min_messages TO warning;
DROP SCHEMA long_blocks CASCADE;
