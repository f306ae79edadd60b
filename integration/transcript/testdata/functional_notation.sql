-- x.f is f(x) where x has no field of that name.
CREATE SCHEMA functional_notation;
SET search_path = functional_notation;
CREATE TABLE people (id int, first text, last text);
CREATE FUNCTION full_name(people) RETURNS text RETURN $1.first || ' ' || $1.last;
CREATE FUNCTION first(people) RETURNS text RETURN 'the function';
INSERT INTO people VALUES (1, 'Ada', 'Byron');
SELECT p.full_name, (p).full_name, (p).first, p.to_json, (p.last).length FROM people p;
SELECT (x).full_name, s.row_to_json FROM (SELECT people AS x FROM people) s;
SELECT p.nothing FROM people p;
SELECT (p).nothing FROM people p;
SELECT (p.id).nothing FROM people p;
SELECT p.name FROM people p;
WITH RECURSIVE r (n, was) AS (SELECT 1, '' UNION ALL SELECT n + 1, r.to_json::text FROM r WHERE n < 3 AND r IS NOT NULL) TABLE r;
WITH RECURSIVE r (n) AS (SELECT 1 UNION ALL SELECT r.min + 1 FROM r) TABLE r;
SET client_min_messages = warning;
DROP SCHEMA functional_notation CASCADE;
