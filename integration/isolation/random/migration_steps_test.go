package random

import (
	"fmt"
	"math/rand/v2"
)

// The migrator is the first session. The other two are its neighbours.
const migrator = 0

// migration draws one schedule.
type migration struct {
	*chance
	schedule *schedule
	tables   model
	// favourite is the table that most statements are about, so that the sessions meet.
	favourite int
	// saved has the model at the beginning of the migrator's block, and at each of its savepoints.
	saved []model
	// open tells of each neighbour whether it is in a block.
	open [sessionsMax]bool
}

var migrationTheme = &theme{schema: migrationSchema, contents: []string{"SELECT dump()"}}

// drawMigration returns one or two blocks of the migrator, with the statements of its neighbours between its own.
func drawMigration(th *theme, seed uint64) *schedule {
	m := &migration{chance: &chance{Rand: rand.New(rand.NewPCG(seed, 2))}, schedule: &schedule{theme: th}, tables: firstModel()}
	m.schedule.messages = make([][]string, sessionsMax)
	for range 1 + m.IntN(2) {
		m.favourite = m.IntN(len(m.tables))
		m.block()
	}
	for who, open := range m.open {
		if open {
			m.schedule.add(who, "COMMIT")
		}
	}
	m.schedule.add(migrator, "DISCARD TEMP")
	return m.schedule
}

func (m *migration) block() {
	m.saved = []model{m.tables.clone()}
	if m.IntN(4) < *repeatable {
		m.say("BEGIN ISOLATION LEVEL REPEATABLE READ")
	} else {
		m.say("BEGIN")
	}
	if m.IntN(2) == 0 {
		m.say("INSERT INTO owner SELECT generate_series(%d, %[1]d + 99)", m.fresh())
	}
	for range m.IntN(4) { // Until its first DDL the block shares its tables.
		pick(m.chance, migrationWrites...)(m, m.table())
	}
	for range 2 + m.IntN(5) {
		pick(m.chance, pick(m.chance, migrationWrites, migrationChanges, migrationChanges)...)(m, m.table())
	}
	m.read(m.table())
	if m.IntN(8) == 0 {
		m.schedule.add(migrator, "ROLLBACK")
		m.tables = m.saved[0]
	} else {
		m.schedule.add(migrator, "COMMIT")
	}
}

func (m *migration) table() *table {
	if m.IntN(4) > 0 {
		return &m.tables[m.favourite]
	}
	return &m.tables[m.IntN(len(m.tables))]
}

// say adds a statement of the migrator. A neighbour may have the next turn.
func (m *migration) say(format string, args ...any) {
	m.schedule.add(migrator, fmt.Sprintf(format, args...))
	if m.IntN(5) < 2 {
		m.neighbour(1 + m.IntN(sessionsMax-1))
	}
}

// neighbour adds a statement of another session. It knows only the columns that are committed, and changes none of them.
func (m *migration) neighbour(who int) {
	t := &m.saved[0][m.favourite]
	if m.IntN(3) == 0 {
		t = &m.saved[0][m.IntN(len(m.tables))]
	}
	var sql string
	switch n := m.IntN(20); {
	case m.open[who] && n < 12:
		sql, m.open[who] = "COMMIT", false
	case n < 2:
		sql, m.open[who] = "BEGIN; "+m.insert(t, 1), true
	case n < 9:
		sql = m.insert(t, pick(m.chance, 1, 1, 15))
	case n < 14:
		sql = m.changeRow(t)
	case n < 16:
		sql = fmt.Sprintf("SELECT %s FROM %s WHERE id < 4", t.list(), t.name)
	default:
		sql = pick(m.chance,
			fmt.Sprintf("CREATE TABLE %s AS SELECT id FROM %s", m.name("aside"), t.name),
			fmt.Sprintf("CREATE TABLE %s (id int REFERENCES owner)", m.name("aside")),
			fmt.Sprintf("ALTER TABLE %s ADD %s int DEFAULT 5", t.name, m.name("extra")),
			fmt.Sprintf("CREATE INDEX %s ON %s (id DESC)", m.name("by"), t.name),
			fmt.Sprintf("CREATE FUNCTION %s() RETURNS int LANGUAGE sql AS 'SELECT 1'", m.name("f")),
			"GRANT EXECUTE ON FUNCTION seven() TO PUBLIC")
	}
	m.schedule.add(who, sql)
}

// migrationWrites are the steps that take no strong lock, and migrationChanges those that begin with DDL on their table.
var (
	migrationWrites = []func(*migration, *table){
		(*migration).load, (*migration).load, (*migration).read, (*migration).touch, (*migration).stage,
		(*migration).walk, (*migration).savepoint, (*migration).handle,
	}
	migrationChanges = []func(*migration, *table){
		(*migration).addColumn, (*migration).addDrawnColumn, (*migration).changeType, (*migration).changeType, (*migration).replaceColumn,
		(*migration).renameColumn, (*migration).index, (*migration).constrain, (*migration).swap, (*migration).reload,
	}
)

func (m *migration) load(t *table) { m.say("%s", m.insert(t, pick(m.chance, 1, 2, 15, 40))) }

func (m *migration) read(t *table) { m.say("SELECT %s FROM %s", t.list(), t.name) }

func (m *migration) touch(t *table) { m.say("%s", m.changeRow(t)) }

// backfill gives a column of all rows, or of half of them, new values. The table must be locked, or the order of the row locks would matter.
func (m *migration) backfill(t *table, c column, number string) {
	m.say("UPDATE %s SET %s = %s%s", t.name, c.name, valueOf(c.kind, number), pick(m.chance, "", "", " WHERE id % 2 = 0"))
}

// stage computes values in a temporary table, and writes them back.
func (m *migration) stage(t *table) {
	name, c, ending := m.name("stage"), pick(m.chance, t.columns...), pick(m.chance, "", " ON COMMIT DROP")
	if query := fmt.Sprintf("SELECT id, %s AS n FROM %s", m.number(t), t.name); m.IntN(2) == 0 {
		m.say("CREATE TEMP TABLE %s%s AS %s", name, ending, query)
	} else {
		m.say("CREATE TEMP TABLE %s (id int PRIMARY KEY, n int)%s; INSERT INTO %[1]s %[3]s", name, ending, query)
	}
	m.load(t)
	m.say("UPDATE %s SET n = n + 1 WHERE id > 3", name)
	m.say("SELECT FROM %s ORDER BY id FOR UPDATE", t.name)
	m.say("UPDATE %s SET %s = %s FROM %s x WHERE x.id = %[1]s.id", t.name, c.name, valueOf(c.kind, "x.n"), name)
}

// walk goes over some rows with a cursor, and writes meanwhile.
func (m *migration) walk(t *table) {
	name, c, locks := m.name("walk"), pick(m.chance, t.columns...), m.IntN(2) == 0
	if locks {
		m.say("DECLARE %s CURSOR FOR SELECT %s FROM %s WHERE id > 4 ORDER BY id DESC FOR UPDATE", name, t.list(), t.name)
	} else {
		m.say("DECLARE %s CURSOR FOR SELECT %s FROM %s ORDER BY id DESC", name, t.list(), t.name)
	}
	for range 1 + m.IntN(3) {
		if m.say("FETCH %d FROM %s", 1+m.IntN(2), name); locks {
			m.say(pick(m.chance, "DELETE FROM %[1]s WHERE CURRENT OF %[2]s", "UPDATE %s SET %[3]s = %[4]s WHERE CURRENT OF %[2]s"), t.name, name, c.name, valueOf(c.kind, "9"))
		} else {
			m.load(t)
		}
	}
	m.say("FETCH 3 FROM %s; CLOSE %[1]s", name)
}

// savepoint sets one, takes some steps, and keeps or undoes them.
func (m *migration) savepoint(*table) {
	name := m.name("point")
	m.say("SAVEPOINT %s", name)
	before := m.tables.clone()
	for range 1 + m.IntN(2) {
		pick(m.chance, append([]func(*migration, *table){(*migration).load, (*migration).touch, (*migration).stage}, migrationChanges...)...)(m, m.table())
	}
	if m.IntN(3) == 0 {
		m.say("RELEASE %s", name)
	} else {
		m.tables = before
		m.say("ROLLBACK TO %s", name)
	}
}

// handle writes in a loop of which some rounds fail.
func (m *migration) handle(t *table) {
	m.say(`DO $$ BEGIN FOR i IN %d..%[1]d + 11 LOOP BEGIN INSERT INTO %s (id) VALUES (i); PERFORM 1 / (i %% 3); `+
		`EXCEPTION WHEN division_by_zero THEN NULL; END; END LOOP; END $$`, m.fresh(), t.name)
}

func (m *migration) addColumn(t *table) {
	c, number := column{m.name("c"), pick(m.chance, kinds...)}, m.number(t)
	m.say("ALTER TABLE %s ADD %s %s%s", t.name, c.name, c.kind, pick(m.chance, "", " DEFAULT "+valueOf(c.kind, "3"), " DEFAULT "+valueOf(c.kind, "seven()")))
	if t.columns = append(t.columns, c); m.IntN(2) == 0 {
		m.backfill(t, c, number)
	}
}

// addDrawnColumn adds one whose values the servers do not agree on. The comparison at COMMIT sees to them.
func (m *migration) addDrawnColumn(t *table) {
	name := m.name("drawn")
	m.say("ALTER TABLE %s ADD %s %s", t.name, name, pick(m.chance, "serial", "uuid DEFAULT gen_random_uuid()", "bigint GENERATED BY DEFAULT AS IDENTITY"))
	m.say("SELECT count(DISTINCT %s) FROM %s", name, t.name)
}

func (m *migration) changeType(t *table) {
	number, c := m.number(t), &t.columns[m.IntN(len(t.columns))]
	c.kind = pick(m.chance, kinds...)
	m.say("ALTER TABLE %s ALTER %s DROP DEFAULT, ALTER %[2]s TYPE %s USING %s", t.name, c.name, c.kind, valueOf(c.kind, number))
}

// replaceColumn copies a column into a new one, and drops the old one.
func (m *migration) replaceColumn(t *table) {
	at, c := m.IntN(len(t.columns)), column{m.name("c"), pick(m.chance, kinds...)}
	old := t.columns[at]
	m.say("ALTER TABLE %s ADD %s %s", t.name, c.name, c.kind)
	m.backfill(t, c, "number_of("+old.name+"::text)")
	m.say("ALTER TABLE %s DROP %s", t.name, old.name)
	t.columns[at] = c
}

func (m *migration) renameColumn(t *table) {
	c, name := &t.columns[m.IntN(len(t.columns))], m.name("c")
	m.say("ALTER TABLE %s RENAME %s TO %s", t.name, c.name, name)
	c.name = name
}

// index makes one and searches by it, or drops one.
func (m *migration) index(t *table) {
	if len(t.indexes) > 0 && m.IntN(3) == 0 {
		m.say("DROP INDEX IF EXISTS %s", t.indexes[0])
		t.indexes = t.indexes[1:]
		return
	}
	name, c, number := m.name("by"), pick(m.chance, t.columns...), m.number(t)
	switch t.indexes = append(t.indexes, name); m.IntN(4) {
	case 0:
		m.say("CREATE UNIQUE INDEX %s ON %s (id, %s)", name, t.name, c.name)
	case 1:
		m.say("CREATE INDEX %s ON %s (id) WHERE %s IS NOT NULL", name, t.name, c.name)
	case 2:
		m.say("CREATE INDEX %s ON %s USING gin ((ARRAY[id::int %% 4]))", name, t.name)
		m.say("SELECT id FROM %s WHERE ARRAY[id::int %% 4] @> '{1}'", t.name)
	default:
		key := pick(m.chance, "number_of(id::text)", "impure(id::text)")
		m.say("CREATE INDEX %s ON %s (%s)", name, t.name, key)
		m.say("SELECT id, %s FROM %s WHERE %s > 51", number, t.name, key)
	}
}

// constrain adds a constraint, at once or in two steps.
func (m *migration) constrain(t *table) {
	name, rule := m.name("rule"), pick(m.chance, "CHECK (id > 0)", "CHECK (number_of(id::text) > 0)")
	if m.IntN(2) == 0 {
		parent := m.name("owner")
		m.say("ALTER TABLE %s ADD %s int DEFAULT 1", t.name, parent)
		rule = "FOREIGN KEY (" + parent + ") REFERENCES owner"
	}
	if t.name == "parted" || m.IntN(2) == 0 { // PostgreSQL 15 has no foreign key that is NOT VALID on a partitioned table.
		m.say("ALTER TABLE %s ADD CONSTRAINT %s %s", t.name, name, rule)
		return
	}
	m.say("ALTER TABLE %s ADD CONSTRAINT %s %s NOT VALID", t.name, name, rule)
	m.load(t)
	m.say("ALTER TABLE %s VALIDATE CONSTRAINT %s", t.name, name)
}

// swap copies a table, and puts the copy in its place.
func (m *migration) swap(t *table) {
	name := m.name("copy")
	m.say("LOCK TABLE %s", t.name)
	if m.IntN(2) == 0 {
		m.say("CREATE TABLE %s AS SELECT %s FROM %s", name, t.list(), t.name)
	} else {
		m.say("CREATE TABLE %s AS SELECT %s FROM %s LIMIT 0; ALTER TABLE %[1]s ADD PRIMARY KEY (id)", name, t.list(), t.name)
		m.say("INSERT INTO %s SELECT %s FROM %s", name, t.list(), t.name)
	}
	m.say("DROP TABLE %s", t.name)
	m.say("ALTER TABLE %s RENAME TO %s", name, t.name)
	t.indexes = nil
}

// reload empties a table, and fills it again from a temporary one.
func (m *migration) reload(t *table) {
	name := m.name("kept")
	m.say("LOCK TABLE %s; CREATE TEMP TABLE %s AS SELECT %s FROM %[1]s WHERE id %% 5 > 0", t.name, name, t.list())
	m.say("%s %s", pick(m.chance, "TRUNCATE", "DELETE FROM"), t.name)
	m.say("INSERT INTO %s (%s) TABLE %s", t.name, t.list(), name)
}
