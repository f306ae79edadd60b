package sqlite

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"sync"
	"sync/atomic"
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"
)

// How connections learn of changes of the schema
//
// A connection has the schema in memory as SQLite has parsed it, with the number that
// the file had then (the schema cookie, which each change raises). When the file has
// another number, SQLite forgets all and parses all tables anew: 15 µs for each, on each
// connection, after each change of any of them.
//
// The writer knows which tables it has changed, for SQLite asks the authorizer. So with
// each commit it notes their names and their new definitions in a SchemaLog, and the
// other connections make the same changes to what they have in memory: the tables named
// go, and what is there now is parsed, by the functions with which SQLite itself does so
// after a CREATE TABLE (OP_ParseSchema in vdbe.c).
//
// What decides is SQLite's own comparison of the numbers at the begin of each statement.
// A connection that could not follow, for it was idle for long or something failed, has
// another number than the file and parses all, as without this.

// SchemaLog has the latest changes of a file's schema. The connections of one file share
// one; the only one of them that commits is the writer, which needs an authorizer. The
// zero value is ready for use.
type SchemaLog struct {
	newest atomic.Uint32 // cookie of the last commit that changed the schema; 0 not known

	mu      sync.Mutex // guards what follows
	changes []schemaChange
	objects int // in all of them
}

// schemaChange is what one commit has changed.
type schemaChange struct {
	before, after uint32   // cookies
	tables        []string // whose definition was another before
	objects       []schemaObject
}

// schemaObject is a row of sqlite_schema: a table, or an index or a trigger on it.
type schemaObject struct{ kind, name, table, root, sql string }

// What a SchemaLog keeps at most. Who is behind by more parses all.
const (
	schemaChangesMax = 1024
	schemaObjectsMax = 4096
)

// Newest returns the cookie of the last commit that has changed the schema.
func (l *SchemaLog) Newest() uint32 { return l.newest.Load() }

// add notes a change that is about to be committed.
func (l *SchemaLog) add(change schemaChange) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.changes = append(l.changes, change)
	l.objects += len(change.objects)
	old := 0
	for ; len(l.changes)-old > schemaChangesMax || l.objects > schemaObjectsMax; old++ {
		l.objects -= len(l.changes[old].objects)
	}
	l.changes = slices.Delete(l.changes, 0, old)
}

// drop forgets all: the last change has not been committed.
func (l *SchemaLog) drop() {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.changes, l.objects = nil, 0
}

// between returns the changes that lead from one cookie to another, or none.
func (l *SchemaLog) between(from, to uint32) []schemaChange {
	l.mu.Lock()
	defer l.mu.Unlock()
	end := len(l.changes)
	for end > 0 && l.changes[end-1].after != to {
		end--
	}
	for first := end - 1; first >= 0; first-- {
		if l.changes[first].before == from {
			return slices.Clone(l.changes[first:end])
		}
		if first > 0 && l.changes[first-1].after != l.changes[first].before {
			break
		}
	}
	return nil
}

// schema is that of a connection: what SQLite has parsed, and what differs from it.
type schema struct {
	*Conn
	altered map[string]bool // tables whose definition the writer's transaction may have changed; false: added to
	creates bool            // so does the statement being prepared
	// addedAfter is the last row of sqlite_schema before those that the writer's
	// transaction has added; 0 is not known.
	addedAfter int64
	undone     map[string]bool // tables that a rollback has left with another definition in memory
	followed   int             // how often it was brought up to date without parsing all
}

// alters notes that the statement being prepared changes the definition of a table. A
// table may only be renamed to what was the name of another in the same transaction.
func (c *schema) alters(table string) {
	if c.config.Schema != nil {
		c.alter(table, true)
	}
}

// adds notes that the statement being prepared creates a table, or an index on it.
func (c *schema) adds(table string) {
	if c.config.Schema != nil {
		c.creates = true
		c.alter(table, c.altered[table])
	}
}

func (c *schema) alter(table string, all bool) {
	if c.altered == nil {
		c.altered, c.addedAfter = make(map[string]bool), 0
	}
	c.altered[table] = all
}

// narrow changes the program of a statement that creates a table or an index where it would
// look at all tables. To parse one row of sqlite_schema, SQLite reads all: it shall look
// behind those that are there. And with the number of the schema it forgets the triggers of
// all foreign keys, which a new table does not change: raiseCookie sets the number.
func (c *schema) narrow(s *Stmt) error {
	c.creates = false
	last, err := c.QueryInt64("SELECT max(rowid) FROM sqlite_schema")
	if err != nil {
		return err
	}
	if c.addedAfter == 0 {
		c.addedAfter = last
	}
	for i := range int(at[lib.TVdbe](s.p).FnOp) {
		op := s.instruction(i)
		if op.Fopcode == lib.OP_SetCookie && op.Fp1 == 0 && op.Fp2 == lib.BTREE_SCHEMA_VERSION && c.InTransaction() {
			op.Fopcode, s.raise = lib.OP_Noop, i+1
			at[lib.Tsqlite3](c.db).FmDbFlags |= lib.DBFLAG_SchemaChange
		}
		where := at[uintptr](uintptr(unsafe.Pointer(&op.Fp4)))
		if op.Fopcode != lib.OP_ParseSchema || *where == 0 {
			continue
		}
		text := "rowid>" + strconv.FormatInt(last, 10) + " AND " + libc.GoString(*where) + "\x00"
		memory := lib.Xsqlite3_malloc64(c.tls, uint64(len(text)))
		copy(view(memory, len(text)), text)
		freeOfConnection(c.tls, c.db, *where)
		*where = memory
	}
	return nil
}

// instruction returns one of the statement's program.
func (s *Stmt) instruction(i int) *lib.TVdbeOp {
	return at[lib.TVdbeOp](at[lib.TVdbe](s.p).FaOp + uintptr(i)*unsafe.Sizeof(lib.TVdbeOp{}))
}

// raiseCookie gives the schema the number that the statement, which has run to its end, was
// to give it. Where SQLite has prepared it anew the program has done so itself.
func (s *Stmt) raiseCookie() (rc int32) {
	c := s.conn
	if s.raise > int(at[lib.TVdbe](s.p).FnOp) {
		return lib.SQLITE_DONE
	}
	op := s.instruction(s.raise - 1)
	if op.Fopcode != lib.OP_Noop || op.Fp2 != lib.BTREE_SCHEMA_VERSION {
		return lib.SQLITE_DONE
	}
	tree := at[lib.TDb](at[lib.Tsqlite3](c.db).FaDb).FpBt
	if rc := updateMeta(c.tls, tree, lib.BTREE_SCHEMA_VERSION, uint32(op.Fp3)); rc != lib.SQLITE_OK {
		return rc
	}
	c.schema.parsed().Fschema_cookie = op.Fp3
	return lib.SQLITE_DONE
}

// log notes what the transaction that is about to commit has changed in the
// schema, and returns what is to be done after the commit.
func (c *schema) log() (committed func(error), err error) {
	log := c.config.Schema
	after, err := c.cookie()
	if err != nil {
		return nil, err
	}
	change := schemaChange{before: log.newest.Load(), after: after}
	if c.addedAfter > 0 && !slices.Contains(slices.Collect(maps.Values(c.altered)), true) {
		change.objects, err = c.objects("rowid > " + strconv.FormatInt(c.addedAfter, 10))
	} else {
		change.tables = slices.Sorted(maps.Keys(c.altered))
		change.objects, err = c.definitions(c.altered)
	}
	if err != nil {
		return nil, err
	}
	c.altered = nil
	log.add(change)
	return func(err error) {
		if err != nil {
			log.drop()
			return
		}
		log.newest.Store(after)
	}, nil
}

// definitions returns what sqlite_schema has of the tables, in its order.
func (c *schema) definitions(tables map[string]bool) ([]schemaObject, error) {
	return c.objects("tbl_name IN (" + nameList(tables) + ")")
}

func (c *schema) objects(where string) ([]schemaObject, error) {
	s, err := c.Prepare("SELECT type, name, tbl_name, rootpage, sql FROM sqlite_schema WHERE " + where + " ORDER BY rowid")
	if err != nil {
		return nil, err
	}
	defer s.Close()
	var objects []schemaObject
	for {
		row, err := s.Step()
		if err != nil || !row {
			return objects, err
		}
		objects = append(objects, schemaObject{
			string(s.ColumnBytes(0)), string(s.ColumnBytes(1)), string(s.ColumnBytes(2)),
			strconv.FormatInt(s.ColumnInt64(3), 10), string(s.ColumnBytes(4)),
		})
	}
}

// cookie returns the number of the schema in the open transaction, or else the
// newest. It does not parse the schema.
func (c *schema) cookie() (uint32, error) {
	defer func(trusted bool) { c.trusted = trusted }(c.trusted)
	c.trusted = true
	if c.control.cookie == nil {
		s, err := c.Prepare("PRAGMA schema_version")
		if err != nil {
			return 0, err
		}
		c.control.cookie = s
	}
	s := c.control.cookie
	defer s.Reset()
	if row, err := s.Step(); err != nil || !row {
		return 0, err
	}
	return uint32(s.ColumnInt64(0)), nil
}

// follow brings the parsed schema up to the one with the cookie. It is not ok where only
// SQLite can do that.
func (c *schema) follow(cookie uint32) (ok bool) {
	schema := c.parsed()
	known := uint32(schema.Fschema_cookie)
	if schema.FschemaFlags&lib.DB_SchemaLoaded == 0 {
		return false
	}
	if cookie == known {
		return true
	}
	changes := c.config.Schema.between(known, cookie)
	if len(changes) == 0 || at[lib.Tsqlite3](c.db).FnVdbeActive != 0 || !c.apply(changes...) {
		return false
	}
	schema.Fschema_cookie = int32(cookie)
	c.followed++
	if slices.ContainsFunc(changes, func(change schemaChange) bool { return len(change.tables) > 0 }) {
		loadStatistics(c.tls, c.db, 0) // who is interrupted goes without: it is not the writer
	}
	return true
}

// apply makes changes to the parsed schema. Where it is not ok, SQLite has to parse all.
func (c *schema) apply(changes ...schemaChange) (ok bool) {
	db := at[lib.Tsqlite3](c.db)
	flags := db.FmDbFlags
	db.Finit1.Fbusy = 1
	ok = true
	for i := range changes {
		ok = ok && c.change(&changes[i])
	}
	db.Finit1.Fbusy = 0
	// What has changed here is not of a transaction that a rollback undoes.
	db.FmDbFlags = db.FmDbFlags&^lib.DBFLAG_SchemaChange | flags&lib.DBFLAG_SchemaChange
	c.parsed().FiGeneration++ // no prepared statement fits any more
	return ok
}

// undo rolls back a transaction that has changed the schema, which was the one with
// the cookie before. SQLite would forget all that it has parsed. We know which tables have
// changed, and see to them when the next transaction begins.
func (c *schema) undo(cookie uint32) error {
	at[lib.Tsqlite3](c.db).FmDbFlags &^= lib.DBFLAG_SchemaChange
	if err := c.Rollback(); err != nil {
		return err
	}
	schema := c.parsed()
	schema.Fschema_cookie = int32(cookie)
	schema.FiGeneration++ // no prepared statement fits any more
	c.undone, c.altered = c.altered, nil
	return nil
}

// catchUp brings the parsed schema up to the one with the cookie, in the transaction that
// has it. It is not ok where only SQLite can do that.
func (c *schema) catchUp(cookie uint32) (ok bool) {
	undone := c.undone
	c.undone = nil
	if !c.follow(cookie) {
		return false
	}
	return len(undone) == 0 || c.parseAgain(undone, cookie) == nil
}

// parsed is the schema as SQLite has it in memory.
func (c *schema) parsed() *lib.TSchema {
	return at[lib.TSchema](at[lib.TDb](at[lib.Tsqlite3](c.db).FaDb).FpSchema)
}

// followNewest is follow for a statement that begins outside of a transaction.
func (c *schema) followNewest() {
	if c.config.Schema == nil || c.joining || c.current != nil || len(c.readings) > 0 || c.InTransaction() || len(c.undone) > 0 {
		return
	}
	if newest := c.config.Schema.newest.Load(); newest != 0 {
		c.follow(newest)
	}
}

// change makes a change to the parsed schema.
func (c *schema) change(change *schemaChange) bool {
	for _, table := range change.tables {
		name, err := cString(table)
		if err != nil {
			return false
		}
		if p := findTable(c.tls, c.db, name, 0); p != 0 {
			for t := at[lib.TTable](p); t.FpTrigger != 0; {
				unlinkTrigger(c.tls, c.db, 0, at[lib.TTrigger](t.FpTrigger).FzName)
			}
		}
		unlinkTable(c.tls, c.db, 0, name)
		libc.Xfree(c.tls, name)
	}
	for i := range change.objects {
		if !c.parse(&change.objects[i]) {
			return false
		}
	}
	return true
}

// parse adds the table or index to the parsed schema.
func (c *schema) parse(o *schemaObject) bool {
	var row [5]uintptr
	defer func() {
		for _, text := range row {
			libc.Xfree(c.tls, text)
		}
	}()
	for i, text := range [...]string{o.kind, o.name, o.table, o.root, o.sql} {
		if i == len(row)-1 && text == "" {
			break // the index of a constraint has no text
		}
		var err error
		if row[i], err = cString(text); err != nil {
			return false
		}
	}
	memory := libc.Xcalloc(c.tls, 1, libc.Tsize_t(unsafe.Sizeof(parsing{})))
	defer libc.Xfree(c.tls, memory)
	p := at[parsing](memory)
	p.row = row
	p.init.Fdb, p.init.FpzErrMsg = c.db, memory+unsafe.Offsetof(p.message)
	p.init.FmxPage = math.MaxUint32 // the writer has seen its pages
	rc := parseObject(c.tls, memory+unsafe.Offsetof(p.init), int32(len(row)), memory+unsafe.Offsetof(p.row), 0)
	freeOfConnection(c.tls, c.db, p.message)
	return rc == lib.SQLITE_OK && p.init.Frc == lib.SQLITE_OK && p.message == 0
}

// parsing is what parseObject reads and writes, in C memory.
type parsing struct {
	init    lib.TInitData
	message uintptr
	row     [5]uintptr
}
