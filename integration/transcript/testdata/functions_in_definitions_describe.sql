-- What psql shows of definitions that call functions in PL/pgSQL.
CREATE SCHEMA described_definitions;
SET search_path = described_definitions;
CREATE FUNCTION even(n int) RETURNS bool LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN RETURN n % 2 = 0; END $$;
CREATE FUNCTION fold(s text) RETURNS text LANGUAGE plpgsql IMMUTABLE AS $$ BEGIN RETURN lower(s); END $$;
CREATE DOMAIN pair AS int CHECK (even(VALUE));
CREATE TABLE t (n int CHECK (even(n)), s text DEFAULT fold('X'), f text GENERATED ALWAYS AS (fold(s)) STORED);
CREATE UNIQUE INDEX ON t (fold(s) DESC, n) WHERE even(n);
ALTER TABLE t ADD p pair;
INSERT INTO t (n, s, p) VALUES (2, 'Two', 4), (4, NULL, NULL);
\d t
\d t_fold_n_idx
\dD pair
SET client_min_messages = warning;
DROP SCHEMA described_definitions CASCADE;
