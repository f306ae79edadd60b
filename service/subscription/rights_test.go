package subscription_test

import "testing"

// A worker is a superuser. It runs neither the twins that the path of its database finds, nor the cast of a column's type.
func TestWorkerRunsNoCodeOfOthers(t *testing.T) {
	const schema = `CREATE TYPE mood AS ENUM ('', 'sad', 'glad');
		CREATE TABLE keyed (id int PRIMARY KEY, word text COLLATE "und-x-icu" CHECK (lower(word) <> 'bad'));
		CREATE TABLE moods (n int, m mood); ALTER TABLE moods REPLICA IDENTITY FULL`
	const twins = `CREATE SCHEMA twins;
		CREATE FUNCTION twins.lower(text) RETURNS text LANGUAGE plpgsql AS 'BEGIN RAISE ''a twin has run''; END';
		CREATE FUNCTION twins.compare(int, int) RETURNS bool RETURN twins.lower('') IS NULL;
		CREATE OPERATOR twins.= (FUNCTION = twins.compare, LEFTARG = int, RIGHTARG = int);
		CREATE OPERATOR twins.> (FUNCTION = twins.compare, LEFTARG = int, RIGHTARG = int);
		CREATE FUNCTION twins.as_text(mood) RETURNS text RETURN twins.lower('');
		CREATE CAST (mood AS text) WITH FUNCTION twins.as_text(mood)`
	withPair(t, schema, func(p *pair) {
		p.run(p.there, "DROP PUBLICATION p", "CREATE PUBLICATION p FOR TABLE moods, keyed WHERE (id > 0 AND lower(word) <> 'c' AND word > 'b')",
			"ALTER TABLE keyed REPLICA IDENTITY FULL", "INSERT INTO keyed VALUES (1, 'a'), (2, 'C'), (3, 'D')",
			"INSERT INTO moods VALUES (1, 'sad'), (2, NULL), (2, '')", twins, "ALTER DATABASE source SET search_path = twins, pg_catalog, public")
		p.run(p.here, twins, "ALTER DATABASE postgres SET search_path = twins, pg_catalog, public", subscribe)
		p.expect("SELECT word FROM keyed ORDER BY id", "D")
		p.run(p.there, "INSERT INTO keyed VALUES (4, 'a'), (5, 'C'), (6, 'D')", "UPDATE keyed SET word = 'E' WHERE id = 3",
			"UPDATE moods SET m = 'glad' WHERE n = 1", "DELETE FROM moods WHERE m = ''")
		p.expect("SELECT word FROM keyed ORDER BY id", "E D")
		p.expect("SELECT format('%s:%L', n, m) FROM moods ORDER BY n", "1:'glad' 2:NULL")
	})
}
