# Its script, assertions about a schema and about results from three clients, tests as functions, and the tests that it generates.
from_debian postgresql-15-pgtap libtap-parser-sourcehandler-pgtap-perl libdbd-pg-perl
cd "$WORK"
sql -c 'CREATE SCHEMA tap; GRANT USAGE ON SCHEMA tap TO PUBLIC; SET search_path = tap' -f /usr/share/postgresql/15/extension/pgtap.sql
export PGOPTIONS='-c search_path=public,tap'
sql <<'END'
CREATE TYPE kind AS ENUM ('bireme', 'trireme');
CREATE DOMAIN length AS numeric(5, 1) CHECK (VALUE > 0);
CREATE TYPE place AS (lat float8, lon float8);
CREATE TABLE boat (id serial PRIMARY KEY, name text NOT NULL UNIQUE, kind kind DEFAULT 'bireme', length length, CHECK (name <> ''));
CREATE TABLE oar (id int, boat_id int REFERENCES boat) PARTITION BY RANGE (id);
CREATE TABLE oar_low PARTITION OF oar FOR VALUES FROM (0) TO (100);
CREATE INDEX boat_lower ON boat (lower(name));
CREATE VIEW big AS SELECT * FROM boat WHERE length > 30;
CREATE MATERIALIZED VIEW names AS SELECT name FROM boat;
CREATE FUNCTION shout(text, int) RETURNS text LANGUAGE sql IMMUTABLE STRICT AS 'SELECT repeat(upper($1), $2)';
CREATE FUNCTION keep() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NEW; END';
CREATE TRIGGER kept BEFORE INSERT ON boat FOR EACH ROW EXECUTE FUNCTION keep();
CREATE RULE never AS ON DELETE TO big DO INSTEAD NOTHING;
CREATE POLICY own ON boat FOR SELECT USING (true);
INSERT INTO boat (name, length) VALUES ('Argo', 22), ('Olympias', 36.9);
CREATE FUNCTION tap.test_boats() RETURNS SETOF text LANGUAGE plpgsql AS $$
BEGIN
  INSERT INTO boat (name) VALUES ('Paralos');
  RETURN NEXT is(count(*), 3::bigint) FROM boat;
END $$;
END
cat >fleet.pg <<'END'
\pset fieldsep '\n'
BEGIN;
SELECT no_plan();
SELECT tables_are('public', ARRAY['boat', 'oar', 'oar_low']), views_are('public', ARRAY['big']), sequences_are('public', ARRAY['boat_id_seq']);
SELECT has_materialized_view('names'), has_composite('place'), has_domain('length'), enum_has_labels('kind', ARRAY['bireme', 'trireme']);
SELECT columns_are('boat', ARRAY['id', 'name', 'kind', 'length']), col_type_is('boat', 'length', 'length'), col_not_null('boat', 'name');
SELECT col_default_is('boat', 'kind', 'bireme'), col_is_pk('boat', 'id'), col_is_unique('boat', 'name'), has_check('boat'), fk_ok('oar', 'boat_id', 'boat', 'id');
SELECT has_index('boat', 'boat_lower', 'lower(name)'), index_is_unique('boat_pkey'), index_is_type('boat_lower', 'btree'), is_indexed('boat', 'name');
SELECT is_partitioned('oar'), partitions_are('oar', ARRAY['oar_low']), is_ancestor_of('oar', 'oar_low'), domain_type_is('length', 'numeric');
SELECT has_function('shout', ARRAY['text', 'integer']), function_returns('shout', 'text'), volatility_is('shout', 'immutable'), is_strict('shout');
SELECT trigger_is('boat', 'kept', 'keep'), rule_is_instead('big', 'never'), policies_are('boat', ARRAY['own']), policy_cmd_is('boat', 'own'::name, 'select');
SELECT has_cast('integer', 'bigint'), has_operator('integer', '<', 'integer', 'boolean'), has_opclass('int4_ops'), has_language('plpgsql');
SELECT table_owner_is('boat', current_user), function_privs_are('shout', ARRAY['text', 'integer'], current_user, ARRAY['EXECUTE']);
SELECT is(shout('a', 2), 'AA'), matches('Argo'::text, '^A'), cmp_ok(1, '<', 2), isa_ok(1.5, 'numeric'), row_eq('SELECT 1, 0.0::float8', ROW(1, 0.0::float8));
PREPARE have AS SELECT id, name FROM boat ORDER BY id;
PREPARE want AS VALUES (1, 'Argo'), (2, 'Olympias');
SELECT results_eq('have', 'want'), set_eq('have', 'want'), bag_eq('have', 'want'), set_has('have', 'SELECT id, name FROM big');
SELECT results_eq('SELECT name FROM big', ARRAY['Olympias']), set_eq('SELECT id FROM boat', ARRAY[2, 1]), is_empty('TABLE oar'), isnt_empty('have');
SELECT throws_ok('INSERT INTO boat (name) VALUES (''Argo'')', '23505'), throws_like('SELECT (-1)::length', '%violates check%');
SELECT lives_ok('INSERT INTO oar VALUES (1, 1)'), performs_ok('have', 60000);
SELECT * FROM check_test(set_eq('have', 'SELECT id, name FROM big'), false, 'a difference', '', E'    Extra records:\n        (1,Argo)');
SELECT * FROM finish();
ROLLBACK;
END
together 3 sh -c 'pg_prove fleet.pg'
pg_prove --runtests --schema tap --match '^test_boats'
mkdir generated
pg_tapgen --dbname "$PGDATABASE" --exclude-schema tap --directory generated
sed -i '/^CREATE EXTENSION/d' generated/*.sql # its script has been loaded
pg_prove generated/table_*.sql
