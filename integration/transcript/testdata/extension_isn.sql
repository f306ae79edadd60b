-- isn: numbers of products, books, music and serials.
CREATE SCHEMA extension_isn;
SET search_path = extension_isn;
CREATE EXTENSION isn;
CREATE FUNCTION read(number text, type text) RETURNS text LANGUAGE plpgsql AS $$
BEGIN
  EXECUTE format('SELECT concat_ws('' '', n, n::ean13, is_valid(n), make_valid(n)) FROM CAST($1 AS %s) n', type) INTO number USING number;
  RETURN number;
EXCEPTION WHEN data_exception THEN
  RETURN SQLSTATE || ' ' || SQLERRM;
END $$;
SELECT number, type, read(number, type)
  FROM unnest('{0-14-044039-?, 080442957x, 0140440390, 0140440390!, 978 9945 57 000 ?, 979100000000?, m-2306-7118-7, 0317-8471, 0317-8470!,
    03600029145?, 400638133393?, 150000000000?, 12345, 12345678901234, 97801404403X1, ""}'::text[]) WITH ORDINALITY n(number, i),
    unnest('{ean13, isbn, isbn13, ismn, issn, upc}'::text[]) type ORDER BY i, type;
SELECT md5(string_agg((978000000000 + n * 99991 || '?')::ean13::text, ',')) FROM generate_series(0::bigint, 20000) n;
CREATE TABLE book (id isbn13 PRIMARY KEY, code ean13, old isbn);
INSERT INTO book SELECT n, n, n FROM unnest('{080442957X, 014044039?}'::isbn[]) n;
INSERT INTO book VALUES ('0-8044-2957-X');
SELECT *, id = code, old > '0500000000'::isbn, isbn(code), to_json(id), hashisbn(old) FROM book ORDER BY id;
SELECT code::issn FROM book ORDER BY 1;
CREATE TABLE loan (book isbn REFERENCES book);
INSERT INTO loan VALUES ('080442957X'), ('0500000000');
CREATE TABLE issue (serial issn REFERENCES book);
SELECT isn_weak(true);
INSERT INTO book VALUES ('978-3-16-148410-1');
SELECT isn_weak();
SELECT isn_weak(false);
SELECT read('978-3-16-148410-1', 'isbn');
UPDATE book SET id = make_valid(id) WHERE NOT is_valid(id) RETURNING id;
SET client_min_messages = warning;
DROP SCHEMA extension_isn CASCADE;
