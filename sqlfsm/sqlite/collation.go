package sqlite

import (
	"fmt"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"
)

// CreateCollation makes compare the collating sequence name of this
// connection. compare must be a total order that never changes: indexes are
// built with it. A panic in it counts as equal and fails the statement.
func (c *Conn) CreateCollation(name string, compare func(a, b []byte) int) error {
	z, err := cString(name)
	if err != nil {
		return err
	}
	defer libc.Xfree(c.tls, z)
	f := func(_ *libc.TLS, _ uintptr, n1 int32, p1 uintptr, n2 int32, p2 uintptr) (r int32) {
		defer func() {
			if e := recover(); e != nil {
				c.FailLater(panicError(e))
				r = 0
			}
		}()
		return int32(compare(view(p1, int(n1)), view(p2, int(n2))))
	}
	c.keep = append(c.keep, f)
	defer c.spareLookaside()()
	rc := lib.Xsqlite3_create_collation_v2(c.tls, c.db, z, lib.SQLITE_UTF8, 0, funcPointer(f), 0)
	if rc != lib.SQLITE_OK {
		return fmt.Errorf("create collation %s: %w", name, c.fail(rc))
	}
	return nil
}

// FindCollations has find asked for each collating sequence that a statement needs and the connection lacks. It
// returns what CreateCollation takes, or nil where there is none of the name.
func (c *Conn) FindCollations(find func(name string) func(a, b []byte) int) error {
	needed := func(_ *libc.TLS, _, _ uintptr, _ int32, z uintptr) {
		name := string(view(z, cLength(z)))
		if compare := find(name); compare != nil {
			if err := c.CreateCollation(name, compare); err != nil {
				c.FailLater(err)
			}
		}
	}
	c.keep = append(c.keep, needed)
	if rc := lib.Xsqlite3_collation_needed(c.tls, c.db, 0, funcPointer(needed)); rc != lib.SQLITE_OK {
		return c.fail(rc)
	}
	return nil
}

// spareLookaside keeps what SQLite allocates out of the connection's lookaside memory, until done is called. That is for the small
// blocks of each row and each run of a statement, and definitions which stay would use it all up.
func (c *Conn) spareLookaside() (done func()) {
	l := &at[lib.Tsqlite3](c.db).Flookaside
	l.FbDisable, l.Fsz = l.FbDisable+1, 0
	return func() {
		if l.FbDisable--; l.FbDisable == 0 {
			l.Fsz = l.FszTrue
		}
	}
}
