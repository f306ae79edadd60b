-- A check of the whole row follows the name and the columns of its table.
CREATE SCHEMA whole_row_check;
SET search_path = whole_row_check;
CREATE TABLE t (a int, "b)" text);
CREATE FUNCTION fine(t) RETURNS bool LANGUAGE plpgsql IMMUTABLE AS 'BEGIN RETURN row_to_json($1)::text NOT LIKE ''%13%''; END';
ALTER TABLE t ADD CONSTRAINT whole CHECK (fine(t.*)), ADD CONSTRAINT written CHECK ("b)" <> ' row(a)');
ALTER TABLE t RENAME a TO first;
ALTER TABLE t RENAME TO u;
ALTER TABLE u ADD c int;
SELECT pg_get_constraintdef(oid, true) FROM pg_constraint WHERE conrelid = 'u'::regclass ORDER BY conname;
INSERT INTO u VALUES (1, 'x', 2);
INSERT INTO u VALUES (1, 'x', 13);
SET client_min_messages = warning;
DROP SCHEMA whole_row_check CASCADE;
