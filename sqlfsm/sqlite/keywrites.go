package sqlite

import (
	"slices"
	"unsafe"

	lib "modernc.org/sqlite/lib"
)

// keyWrites is what the program of a statement does with indexes, for pending.go. An instruction that stores or deletes a key is
// diverted by making it one that returns to Step as if there were a row.
type keyWrites struct {
	known    bool
	prepared uint32 // how often the program had been made anew then

	places []keyWrite // in the indexes that it does nothing else with
	roots  []uint32   // of all other trees that it opens
	all    bool       // it needs trees that it does not open
}

// keyWrite is OP_IdxInsert or OP_IdxDelete.
type keyWrite struct {
	place         int
	opcode        uint8
	values, count int32 // the registers of its key
}

func (w *keyWrites) needs(root uint32) bool { return w.all || slices.Contains(w.roots, root) }

func (w *keyWrites) at(place int) *keyWrite {
	for i := range w.places {
		if w.places[i].place == place {
			return &w.places[i]
		}
	}
	return nil
}

func (w *keyWrites) divert(s *Stmt) {
	for _, write := range w.places {
		s.instruction(write.place).Fopcode = lib.OP_ResultRow
	}
}

func (w *keyWrites) restore(s *Stmt) {
	for _, write := range w.places {
		s.instruction(write.place).Fopcode = write.opcode
	}
}

// keyWrites returns those of the program as it is now.
func (s *Stmt) keyWrites() *keyWrites {
	v := at[lib.TVdbe](s.p)
	if prepared := v.FaCounter[lib.SQLITE_STMTSTATUS_REPREPARE]; !s.keys.known || s.keys.prepared != prepared {
		s.keys = keyWrites{known: true, prepared: prepared}
		for p := v.FpProgram; p != 0; p = at[lib.TSubProgram](p).FpNext { // of triggers, and of the actions of foreign keys
			sub := at[lib.TSubProgram](p)
			s.keys.read(unsafe.Slice(at[lib.TVdbeOp](sub.FaOp), sub.FnOp), false)
		}
		s.keys.read(s.program(), true)
	}
	return &s.keys
}

// read adds what a program does. Only the writes of the main one can be diverted, which comes last.
func (w *keyWrites) read(program []lib.TVdbeOp, main bool) {
	const movesTo = lib.OPFLAG_USESEEKRESULT
	written := map[int32]uint32{} // the roots of cursors
	for _, op := range program {
		switch root := uint32(op.Fp2); op.Fopcode {
		case lib.OP_OpenRead, lib.OP_OpenWrite, lib.OP_ReopenIdx:
			was, open := written[op.Fp1]
			switch {
			case op.Fp5&lib.OPFLAG_P2ISREG != 0 || open && was != root:
				w.all = true
			case main && op.Fopcode == lib.OP_OpenWrite && op.Fp3 == 0:
				written[op.Fp1] = root
			default:
				w.roots = append(w.roots, root)
			}
		case lib.OP_Savepoint, lib.OP_AutoCommit, lib.OP_Clear, lib.OP_Destroy, lib.OP_IntegrityCk, lib.OP_ParseSchema, lib.OP_SqlExec:
			w.all = true
		}
	}
	var places []keyWrite
	for place, op := range program {
		root, open := written[op.Fp1]
		switch {
		case !open:
		case op.Fopcode == lib.OP_IdxDelete:
			places = append(places, keyWrite{place, op.Fopcode, op.Fp2, int32(op.Fp5)})
		case op.Fopcode == lib.OP_IdxInsert && op.Fp5&^movesTo == 0 && op.Fp4.Fi > 0:
			places = append(places, keyWrite{place, op.Fopcode, op.Fp3, op.Fp4.Fi})
		case op.Fopcode == lib.OP_IdxInsert || positions(op.Fopcode):
			w.roots = append(w.roots, root)
		}
	}
	w.places = slices.DeleteFunc(places, func(write keyWrite) bool { return w.needs(written[program[write.place].Fp1]) })
}

// positions tells whether an instruction moves the cursor P1 to a key, or looks at its tree in another way. All that read a key come after one.
func positions(opcode uint8) bool {
	switch opcode {
	case lib.OP_Rewind, lib.OP_Last, lib.OP_Sort, lib.OP_SeekEnd, lib.OP_SeekGE, lib.OP_SeekGT, lib.OP_SeekLE, lib.OP_SeekLT,
		lib.OP_Found, lib.OP_NotFound, lib.OP_NoConflict, lib.OP_IfNoHope, lib.OP_IFindKey, lib.OP_Count, lib.OP_IfEmpty, lib.OP_IfSizeBetween:
		return true
	}
	return false
}

// editedStep is sqlite3_step for the first step of a run whose instructions are changed. It may have to make the program anew.
func (s *Stmt) editedStep() int32 {
	c := s.conn
	for range lib.SQLITE_MAX_SCHEMA_RETRY {
		if c.pending.admit(s); c.pending.err != nil {
			c.fault = c.pending.err
			return lib.SQLITE_INTERRUPT
		}
		rc := stepOnce(c.tls, s.p)
		if rc != lib.SQLITE_SCHEMA {
			return rc
		}
		if s.diverted() {
			c.pending.leave(false)
		}
		if prepareAgain(c.tls, s.p) != lib.SQLITE_OK {
			break
		}
		lib.Xsqlite3_reset(c.tls, s.p)
	}
	return lib.Xsqlite3_step(c.tls, s.p) // meets the error again, and reports it
}
