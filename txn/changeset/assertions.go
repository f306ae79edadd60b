package changeset

import (
	"maps"
	"slices"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/txn/plans"
	"polyreme/txn/writebuffer"
)

// Assertion names a constraint that apply cannot test: one with an Index that is not unique at all times, or one end of a ForeignKey. Both are OIDs.
type Assertion struct {
	Index, ForeignKey uint32
	Referenced        bool
}

// Assert keeps the keys for which a constraint over some tables has been checked. A key may be nil.
func (s *Set) Assert(p *plans.Plan, a Assertion, tables []uint32, keys [][]types.Value) (err error) {
	if p.Catalog.RelationByOID(tables[0]).IsTemporary() { // Nobody else writes to it.
		return nil
	}
	s.Use(p, tables)
	tag := s.tagOf(kindKey{assertion: a}, kind{assertion: &a, tables: tables})
	for i := 0; err == nil && i < len(keys); i++ {
		if keys[i] != nil {
			err = s.Buffer(nil).Note(tag, raftlog.Packed(keys[i]).Bytes)
		}
	}
	return err
}

// Asserted returns the tables of all such constraints.
func (s *Set) Asserted() (tables []uint32) {
	for _, k := range s.kinds {
		tables = append(tables, k.tables...)
	}
	return tables
}

// EachAssertion gives take these keys in order. Each is valid for the call.
func (s *Set) EachAssertion(take func(a Assertion, key []types.Value) error) error {
	return s.Rows.Scan(0, s.Rows.End(), func(v *writebuffer.Version) error {
		if v.Tag == 0 || s.kinds[v.Tag-1].assertion == nil {
			return nil
		}
		key, ok := raftlog.Unpacked(types.BlobValue(v.Note))
		if !ok {
			return pgerr.New(pgerr.DataCorrupted, "a temporary file of the transaction is damaged")
		}
		return take(*s.kinds[v.Tag-1].assertion, key)
	})
}

// SkipsKeys tells whether the transaction has written to a table while foreign keys were switched off.
func (s *Set) SkipsKeys(table uint32) bool {
	return slices.ContainsFunc(s.kinds, func(k kind) bool { return k.keysOff && k.change.Relation == table })
}

// Alters tells whether DDL or TRUNCATE of the transaction is about a table.
func (s *Set) Alters(table uint32) bool {
	return slices.ContainsFunc(s.Statements, func(st *Statement) bool {
		return slices.Contains(st.Tables, table) || slices.Contains(st.Plan.Changes, table)
	})
}

// SkipClaims notes that no lock keeps others from conflicting with some of these keys in a table.
func (s *Set) SkipClaims(table uint32) { s.unclaimed = with(s.unclaimed, table) }

// Unclaimed tells whether a table is one of these.
func (s *Set) Unclaimed(table uint32) bool { return s.unclaimed[table] }

// unclaimedOperation tells apply of these tables.
func (s *Set) unclaimedOperation() raftlog.Operation {
	op := raftlog.Operation{Kind: raftlog.OpUnclaimed}
	for _, table := range slices.Sorted(maps.Keys(s.unclaimed)) {
		op.Params = append(op.Params, types.IntValue(int64(table)))
	}
	return op
}
