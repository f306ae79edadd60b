package subscription_test

import (
	"testing"

	"polyreme/internal/sqltest"
)

func TestChangesAsTheOwnerOfTheTable(t *testing.T) {
	withPair(t, "CREATE TABLE t (id int PRIMARY KEY)", func(p *pair) {
		const all = "SELECT string_agg(id || who, ' ' ORDER BY id) FROM t"
		p.run(p.there, "INSERT INTO t VALUES (1)")
		p.run(p.here, sqltest.RaiseLevel, "CREATE ROLE ann", "ALTER TABLE t ADD who text DEFAULT current_user, OWNER TO ann", subscribe)
		p.expect(all, "1ann")
		p.run(p.there, "INSERT INTO t VALUES (2)")
		p.expect(all, "1ann 2ann")
		p.run(p.here, "ALTER SUBSCRIPTION s SET (run_as_owner)")
		p.expect(all, "1ann 2ann")
		p.run(p.there, "INSERT INTO t VALUES (3)")
		p.expect(all, "1ann 2ann 3postgres")
	})
}

func TestGeneratedColumnsArePublished(t *testing.T) {
	withPair(t, "CREATE TABLE t (id int PRIMARY KEY)", func(p *pair) {
		const all = "SELECT string_agg(coalesce(twice, 0)::text, ' ' ORDER BY id) FROM t"
		p.run(p.there, "ALTER DATABASE source SET polyreme.postgres_version = 18", "ALTER TABLE t ADD twice int GENERATED ALWAYS AS (id * 2) STORED")
		p.run(p.here, "ALTER TABLE t ADD twice int", subscribe)
		p.expect(all, "")
		p.run(p.there, "INSERT INTO t VALUES (1)")
		p.expect(all, "0")
		p.run(p.there, "ALTER PUBLICATION p SET (publish_generated_columns = stored)", "INSERT INTO t VALUES (2)")
		p.expect(all, "0 4")
	})
}
