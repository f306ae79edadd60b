-- A row is refused while the query of a write is still reading.
CREATE SCHEMA tr_write_refused_amid;
SET search_path TO tr_write_refused_amid;
CREATE TABLE t (id int PRIMARY KEY, n int NOT NULL CHECK (n >= 0), u int UNIQUE, filler text);
CREATE TABLE log (id int PRIMARY KEY, n int NOT NULL CHECK (n >= 0));
INSERT INTO t SELECT i, i, i, repeat('x', 500) FROM generate_series(1, 5000) i;
UPDATE t SET n = nullif(n, 7), filler = '';
UPDATE t SET n = 7 - n, filler = '';
UPDATE t SET u = u + 1;
INSERT INTO log SELECT id, nullif(n, 7) FROM t ORDER BY id;
-- A trigger's own statement is refused, and the trigger goes on.
CREATE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN
  IF NEW.id % 1000 = 0 THEN
    BEGIN
      INSERT INTO log VALUES (NEW.id, NULL);
    EXCEPTION WHEN not_null_violation THEN
      BEGIN
        INSERT INTO log VALUES (NEW.id, -1) ON CONFLICT (id) DO NOTHING;
      EXCEPTION WHEN check_violation THEN
        INSERT INTO log VALUES (NEW.id, 0);
      END;
    END;
  END IF;
  RETURN NEW;
END $$;
CREATE TRIGGER note BEFORE UPDATE ON t FOR EACH ROW EXECUTE FUNCTION note();
UPDATE t SET n = n + 1;
SELECT count(*), sum(n) FROM t;
TABLE log;
-- It is refused, and so is the write.
CREATE OR REPLACE FUNCTION note() RETURNS trigger LANGUAGE plpgsql AS $$
BEGIN INSERT INTO log VALUES (NEW.id, nullif(NEW.id, 3)); RETURN NEW; END $$;
\set SHOW_CONTEXT never
UPDATE t SET n = n + 1;
-- The same happens in a loop over a query.
DO $$
DECLARE r record;
BEGIN
  FOR r IN SELECT id FROM t LOOP
    CONTINUE WHEN r.id % 1000 <> 1;
    BEGIN
      INSERT INTO log VALUES (r.id, nullif(r.id, 2001));
    EXCEPTION WHEN not_null_violation THEN
      RAISE NOTICE 'refused %', r.id;
    END;
  END LOOP;
END $$;
SELECT count(*) FROM log;
SET client_min_messages TO warning;
DROP SCHEMA tr_write_refused_amid CASCADE;
