package sqlite

import (
	"maps"
	"slices"
	"strings"

	lib "modernc.org/sqlite/lib"
)

// How tables go
//
// SQLite's DROP TABLE reads all of sqlite_schema, for each table, and with foreign keys it
// deletes the rows first, for which others may stand in the way. A schema of 1,000 tables
// takes it 0.3 s, in which nobody else can write. DropTables reads sqlite_schema once and
// gives the pages back. Who refers to the tables must be gone, or go with them.

// DropTables drops tables with their indexes. No foreign key acts. After an error nothing
// has changed.
func (c *Conn) DropTables(tables []string) error {
	free := func(f *pages, root uint32) { f.check(dropTree(c.tls, c.tree(), int32(root), c.scratch)) }
	return c.schema.redefine(func() error { return c.schema.dropTables(tables, free) })
}

// UnlinkTables is DropTables in a time that does not depend on their size: their pages are left to FreeUnlinked.
func (c *Conn) UnlinkTables(tables []string) error {
	return c.schema.redefine(func() error { return c.schema.dropTables(tables, (*pages).unlink) })
}

// ExecBesideReaders is Exec for a script that drops a table which none of the running statements reads. SQLite refuses any DROP TABLE
// while a statement runs, unless its count of those that will not mind says otherwise.
func (c *Conn) ExecBesideReaders(script string) error {
	db := at[lib.Tsqlite3](c.db)
	readers := db.FnVdbeRead
	db.FnVDestroy += readers
	defer func() { db.FnVDestroy -= readers }()
	return c.Exec(script)
}

func (c *schema) dropTables(tables []string, drop func(f *pages, root uint32)) error {
	if at[lib.Tsqlite3](c.db).FnVdbeRead > 0 {
		return &Error{Code: lib.SQLITE_LOCKED, Extended: lib.SQLITE_LOCKED, Message: "database table is locked", Offset: -1}
	}
	names := make(map[string]bool, len(tables))
	for _, table := range tables {
		names[table] = true
		c.alters(table)
	}
	roots, found, err := c.roots(names)
	if err != nil {
		return err
	}
	if found != len(names) {
		return definitionError("no such table among " + strings.Join(tables, ", "))
	}
	cookie, err := c.write("DELETE FROM sqlite_schema WHERE tbl_name IN (" + nameList(names) + ")")
	if err != nil {
		return err
	}
	f := c.editPages(0)
	for _, root := range roots {
		if drop(f, root); f.err != nil {
			return f.err
		}
	}
	if err := c.parseAgain(names, cookie); err != nil {
		return err
	}
	if analyzed, err := c.QueryInt64("SELECT count(*) FROM sqlite_schema WHERE name = 'sqlite_stat1'"); err != nil || analyzed == 0 {
		return err
	}
	return c.Exec("DELETE FROM sqlite_stat1 WHERE tbl IN (" + nameList(names) + ")")
}

// roots returns the root pages of the tables and their indexes, and how many of the tables
// there are.
func (c *schema) roots(tables map[string]bool) (roots []uint32, found int, err error) {
	s, err := c.Prepare("SELECT rootpage, type = 'table' FROM sqlite_schema WHERE rootpage > 0 AND tbl_name IN (" + nameList(tables) + ")")
	if err != nil {
		return nil, 0, err
	}
	defer s.Close()
	for {
		row, err := s.Step()
		if err != nil || !row {
			return roots, found, err
		}
		roots = append(roots, uint32(s.ColumnInt64(0)))
		found += int(s.ColumnInt64(1))
	}
}

// nameList is what stands in an IN (…) for the tables.
func nameList(tables map[string]bool) string {
	names := slices.Sorted(maps.Keys(tables))
	for i, name := range names {
		names[i] = quoteText(name)
	}
	return strings.Join(names, ",")
}
