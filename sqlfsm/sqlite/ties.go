package sqlite

import (
	"slices"
	"unsafe"

	"modernc.org/libc"
	lib "modernc.org/sqlite/lib"
)

// The order of ties
//
// SQLite's sort keeps rows with equal keys in the order in which they came, and PostgreSQL's quicksort does not. What
// row_number(), lag() or DISTINCT ON give depends on that. So a run may have its small sorts done as PostgreSQL does them.
//
// SQLite has no callback for a sort. For such a run the instruction that sorts is replaced by one that returns to Step as if
// there were a row. Step sorts the records and lets the program go on.

const (
	// quickSortMax is how many rows such a sort may have: it cannot be canceled, and may take quadratic time.
	quickSortMax = 1000
	// standsForSort marks an OP_ResultRow, in its P5.
	standsForSort = 0x5047
)

// SortAsPostgreSQL has the next run of a query leave ties in PostgreSQL's order, where a sort has few rows.
func (s *Stmt) SortAsPostgreSQL() { s.quickSorts = true }

// sortingStep is a step of such a run.
func (s *Stmt) sortingStep(first bool) (rc int32) {
	c, v := s.conn, at[lib.TVdbe](s.p)
	if first {
		rc = s.firstStep()
	} else {
		rc = lib.Xsqlite3_step(c.tls, s.p)
	}
	for ; rc == lib.SQLITE_ROW; rc = lib.Xsqlite3_step(c.tls, s.p) {
		op := s.instruction(int(v.Fpc) - 1)
		if op.Fp5 != standsForSort {
			break
		}
		cursor := at[lib.TVdbeCursor](unsafe.Slice(at[uintptr](v.FapCsr), v.FnCursor)[op.Fp1])
		switch sorter := cursor.Fuc.FpCursor; {
		case at[lib.TVdbeSorter](sorter).Flist.FpList == 0:
			cursor.FnullRow, v.Fpc = 1, op.Fp2
		case sortRecords(c.tls, sorter):
			cursor.FnullRow = 0
		default:
			op.Fopcode, op.Fp5, v.Fpc = lib.OP_SorterSort, 0, v.Fpc-1
		}
	}
	return rc
}

func (s *Stmt) program() []lib.TVdbeOp {
	v := at[lib.TVdbe](s.p)
	return unsafe.Slice(at[lib.TVdbeOp](v.FaOp), v.FnOp)
}

// replaceSorts leaves those of GROUP BY alone, for which PostgreSQL mostly has a hash table.
func (s *Stmt) replaceSorts() {
	program := s.program()
	for i := range program {
		if op := &program[i]; op.Fopcode == lib.OP_SorterSort && op.Fp2 > 0 && !comparesGroups(program[i+1:]) {
			op.Fopcode, op.Fp5 = lib.OP_ResultRow, standsForSort
		}
	}
}

// comparesGroups tells whether the loop after a sort begins by comparing the keys with those of the row before.
func comparesGroups(loop []lib.TVdbeOp) bool {
	next := slices.IndexFunc(loop, func(op lib.TVdbeOp) bool { return op.Fopcode != lib.OP_SorterData && op.Fopcode != lib.OP_Column })
	return next >= 0 && loop[next].Fopcode == lib.OP_Compare
}

// restoreSorts ends SortAsPostgreSQL.
func (s *Stmt) restoreSorts() {
	program := s.program()
	for i := range program {
		if op := &program[i]; op.Fopcode == lib.OP_ResultRow && op.Fp5 == standsForSort {
			op.Fopcode, op.Fp5 = lib.OP_SorterSort, 0
		}
	}
	s.quickSorts = false
}

// sortRecords does what vdbeSorterSort does. Where it returns false, the sorter is as it was.
func sortRecords(tls *libc.TLS, address uintptr) bool {
	const header = unsafe.Sizeof(lib.TSorterRecord{})
	sorter, task := at[lib.TVdbeSorter](address), address+unsafe.Sizeof(lib.TVdbeSorter{})
	records := recordsOf(&sorter.Flist)
	if sorter.FbUsePMA != 0 || records == nil || allocateKey(tls, task) != lib.SQLITE_OK {
		return false
	}
	compare := callable[func(*libc.TLS, uintptr, uintptr, uintptr, int32, uintptr, int32) int32](sorterComparison(tls, address))
	unpacked, second := tls.Alloc(8), uintptr(0) // SQLite notes there that it has unpacked the second record
	defer tls.Free(8)
	quickSort(records, func(a, b uintptr) int32 {
		if b != second {
			*at[int32](unpacked), second = 0, b
		}
		return compare(tls, task, unpacked, a+header, at[lib.TSorterRecord](a).FnVal, b+header, at[lib.TSorterRecord](b).FnVal)
	})
	if at[lib.TUnpackedRecord](at[lib.TSortSubtask](task).FpUnpacked).FerrCode != 0 {
		return false
	}
	sorter.Flist.FpList = 0
	for _, p := range slices.Backward(records) {
		at[lib.TSorterRecord](p).Fu.FpNext, sorter.Flist.FpList = sorter.Flist.FpList, p
	}
	return true
}

// recordsOf returns the records of a list that is not sorted yet in the order in which they came, or nil for too many.
func recordsOf(list *lib.TSorterList) (records []uintptr) {
	for p := list.FpList; p != 0; {
		if records = append(records, p); len(records) > quickSortMax {
			return nil
		}
		switch link := &at[lib.TSorterRecord](p).Fu; list.FaMemory {
		case 0:
			p = link.FpNext
		case p:
			p = 0
		default:
			p = list.FaMemory + uintptr(*(*int32)(unsafe.Pointer(link)))
		}
	}
	slices.Reverse(records)
	return records
}

//go:linkname allocateKey modernc.org/sqlite/lib._vdbeSortAllocUnpacked
func allocateKey(tls *libc.TLS, task uintptr) int32

//go:linkname sorterComparison modernc.org/sqlite/lib._vdbeSorterGetCompare
func sorterComparison(tls *libc.TLS, sorter uintptr) uintptr

//go:linkname stepOnce modernc.org/sqlite/lib._sqlite3Step
func stepOnce(tls *libc.TLS, statement uintptr) int32

//go:linkname prepareAgain modernc.org/sqlite/lib._sqlite3Reprepare
func prepareAgain(tls *libc.TLS, statement uintptr) int32
