package sqlite

import (
	"slices"
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"
)

// How statements use tables and indexes, for the statistics
//
// SQLite does not say that. But its program shows which trees it opens and how it moves in them, and each step of a loop
// adds to the counter that its instruction names. So the loops of a program are given different counters.

// ScanKind is how a statement finds its rows in a tree.
type ScanKind uint8

// The kinds of scans.
const (
	NoScan     ScanKind = iota // it writes there, or comes from an index
	Sequential                 // all rows of a table
	ByKey                      // the rowid of a table, or the key of an index
)

// Scan is a use of a table or an index.
type Scan struct {
	Tree string
	Kind ScanKind
	Rows int64

	counter int   // of its loop, or noCounter
	counted int32 // the register that OP_Count fills, or 0
}

// Usage is what one run of a statement has done. Its Scans are valid until the next run.
type Usage struct {
	Scans       []Scan
	Hits, Reads int64 // pages that the connection's cache had, and others
}

// tally is what a statement has for that.
type tally struct {
	Usage
	tell     func(*Usage) // nil where nobody wants to know of this run
	mapped   bool         // Scans are those of the program
	prepared uint32       // how often the program had been made anew then
	before   [2]uint32    // the hits and reads of the connection when the run began
}

const (
	noCounter    = -1
	spareCounter = lib.SQLITE_STMTSTATUS_RUN // takes the steps that are of no interest
)

// Tally has the next run of the statement reported, when it is reset. tell may be nil.
func (s *Stmt) Tally(tell func(*Usage)) {
	if tell == nil {
		return
	}
	v := at[lib.TVdbe](s.p)
	s.tally.tell, s.tally.before = tell, s.conn.pageCounts()
	for _, scan := range s.Scans() {
		if scan.counter != noCounter {
			v.FaCounter[scan.counter] = 0
		} else if scan.counted != 0 {
			*s.register(scan.counted) = 0
		}
	}
}

// report ends Tally.
func (s *Stmt) report() {
	t, v := &s.tally, at[lib.TVdbe](s.p)
	if t.tell == nil {
		return
	}
	known := t.prepared == v.FaCounter[lib.SQLITE_STMTSTATUS_REPREPARE] // else its steps have gone to other counters
	for i := range s.Scans() {
		scan := &t.Scans[i]
		switch {
		case !known || scan.Kind == NoScan:
			scan.Rows = 0
		case scan.counted != 0:
			scan.Rows = *s.register(scan.counted)
		case scan.counter == noCounter && scan.Kind == ByKey:
			scan.Rows = 1
		case scan.counter != noCounter:
			if scan.Rows = int64(v.FaCounter[scan.counter]); scan.Kind == Sequential && scan.Rows > 0 {
				scan.Rows++ // no step leads to the first
			}
		}
	}
	now, tell := s.conn.pageCounts(), t.tell
	t.Hits, t.Reads, t.tell = int64(now[0]-t.before[0]), int64(now[1]-t.before[1]), nil
	tell(&t.Usage)
}

func (s *Stmt) register(n int32) *int64 { return at[int64](s.registerAt(n)) }

func (s *Stmt) registerAt(n int32) uintptr { return at[lib.TVdbe](s.p).FaMem + uintptr(n)*cellSize }

func (c *Conn) pageCounts() [2]uint32 {
	counts := &mainPager(c).FaStat
	return [2]uint32{counts[lib.PAGER_STAT_HIT], counts[lib.PAGER_STAT_MISS]}
}

// Scans returns how the statement uses trees, but for its triggers. The caller must not change the list.
func (s *Stmt) Scans() []Scan {
	t, prepared := &s.tally, at[lib.TVdbe](s.p).FaCounter[lib.SQLITE_STMTSTATUS_REPREPARE]
	if !t.mapped || t.prepared != prepared {
		t.Scans, t.mapped, t.prepared = s.readProgram(), true, prepared
	}
	return t.Scans
}

// readProgram finds the scans, and gives their loops counters as far as there are any.
func (s *Stmt) readProgram() (scans []Scan) {
	v := at[lib.TVdbe](s.p)
	program := unsafe.Slice(at[lib.TVdbeOp](v.FaOp), v.FnOp)
	free := []int{0, lib.SQLITE_STMTSTATUS_FULLSCAN_STEP, lib.SQLITE_STMTSTATUS_AUTOINDEX}
	if !slices.ContainsFunc(program, func(op lib.TVdbeOp) bool { return op.Fopcode == lib.OP_Filter }) {
		free = append(free, lib.SQLITE_STMTSTATUS_FILTER_MISS, lib.SQLITE_STMTSTATUS_FILTER_HIT)
	}
	type cursor struct {
		scan  int
		table string
	}
	cursors := map[int32]cursor{}
	seldom := 0 // where the instructions end that run only while a foreign key is violated
	for i := range program {
		op := &program[i]
		c, open := cursors[op.Fp1]
		switch op.Fopcode {
		case lib.OP_FkIfZero:
			seldom = max(seldom, int(op.Fp2))
		case lib.OP_OpenRead, lib.OP_OpenWrite, lib.OP_ReopenIdx:
			if tree, table := s.conn.treeAt(uint32(op.Fp2)); tree != "" && i >= seldom && op.Fp3 == 0 && op.Fp5&lib.OPFLAG_P2ISREG == 0 {
				cursors[op.Fp1], scans = cursor{len(scans), table}, append(scans, Scan{Tree: tree, counter: noCounter})
			}
		case lib.OP_Count:
			if open {
				scans[c.scan] = Scan{Tree: c.table, Kind: Sequential, counter: noCounter, counted: op.Fp2}
			}
		case lib.OP_Rewind, lib.OP_Last:
			if open && scans[c.scan].Tree == c.table {
				scans[c.scan].Kind = Sequential
			} else if open {
				scans[c.scan].Kind = ByKey
			}
		case lib.OP_SeekRowid, lib.OP_SeekGE, lib.OP_SeekGT, lib.OP_SeekLE, lib.OP_SeekLT, lib.OP_Found, lib.OP_NotFound:
			if open {
				scans[c.scan].Kind = ByKey
			}
		case lib.OP_Next, lib.OP_Prev, lib.OP_SorterNext:
			if op.Fp5 = spareCounter; open && len(free) > 0 && scans[c.scan].counter == noCounter {
				op.Fp5, scans[c.scan].counter, free = uint16(free[0]), free[0], free[1:]
			}
		}
	}
	return scans
}

// treeNames are those of a table or an index, and of its table.
type treeNames struct{ tree, table string }

// rootsMax bounds those that a connection remembers.
const rootsMax = 4096

// treeAt returns the names of the tree with a root, "" for none.
func (c *Conn) treeAt(root uint32) (tree, table string) {
	if n, known := c.roots[root]; root == 1 || known && c.rootOf(n) == root {
		return n.tree, n.table
	}
	if c.roots == nil || len(c.roots) > rootsMax {
		c.roots = map[uint32]treeNames{}
	}
	for e := c.schema.parsed().FtblHash.Ffirst; e != 0; e = at[lib.THashElem](e).Fnext {
		t, name := at[lib.TTable](at[lib.THashElem](e).Fdata), uintptr(0)
		if t.Ftnum == root {
			name = t.FzName
		}
		for p := t.FpIndex; p != 0 && name == 0; p = at[lib.TIndex](p).FpNext {
			if index := at[lib.TIndex](p); index.Ftnum == root {
				name = index.FzName
			}
		}
		if name != 0 {
			c.roots[root] = treeNames{libc.GoString(name), libc.GoString(t.FzName)}
			return c.roots[root].tree, c.roots[root].table
		}
	}
	return "", ""
}

// rootOf returns that of a tree in the schema as it is parsed, 0 if it is gone.
func (c *Conn) rootOf(n treeNames) uint32 {
	name, err := cString(n.table)
	if err != nil {
		return 0
	}
	defer libc.Xfree(c.tls, name)
	found := findTable(c.tls, c.db, name, 0)
	if found == 0 {
		return 0
	}
	for p := at[lib.TTable](found).FpIndex; p != 0 && n.tree != n.table; p = at[lib.TIndex](p).FpNext {
		if index := at[lib.TIndex](p); string(view(index.FzName, cLength(index.FzName))) == n.tree {
			return index.Ftnum
		}
	}
	if n.tree != n.table {
		return 0
	}
	return at[lib.TTable](found).Ftnum
}
