package changeset

import (
	"cmp"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm"
	"polyreme/txn/plans"
	"polyreme/txn/writebuffer"
)

// Statement is one whose operations the log runs: DDL or TRUNCATE.
type Statement struct {
	Plan     *plans.Plan
	Settings *settings.State
	// Tables are those whose rows it changes.
	Tables []uint32

	// Missing has the values of its new columns, by table and column.
	Missing   map[[2]string]types.Value
	Rewritten []Rewritten
	Built     []Built
	// Conditions say that the tables which it has gone over are still what they were.
	Conditions []raftlog.Condition

	// Number is its own in the entry, and Schema is the one after it. Set.Add sets both.
	Number int
	Schema Schema
	// at is its place in the buffer.
	at writebuffer.Seq
}

// Rewritten is a table that DDL has made anew. Its rows are the versions that Rows has got before that statement.
type Rewritten struct {
	Table *descriptor.Table
	Rows  *writebuffer.Table
	Bytes int64
}

// Built is an index all of whose keys the log has already.
type Built struct {
	Build      sqlfsm.Build
	Definition string
	// Tracked tells that others write to its table. Copies then names the keys of a plain index.
	Tracked bool
	Copies  []string
	// Rows are the changes of that table, and Last is its greatest stored rowid. The keys have the rowids that Set.Lasting gives for these.
	Rows *writebuffer.Table
	Last int64
	// At has the changes whose keys the build has.
	At writebuffer.View
}

// Schema is the schema as the transaction has changed it. Both catalogs are nil before its first DDL, and have no local relations.
type Schema struct {
	// Base is the catalog of others that its edits lie on.
	Base, Catalog *catalog.Catalog
}

// after returns the schema that a statement leaves.
func (s Schema) after(p *plans.Plan) Schema {
	if p.Kind != plan.Schema {
		return s
	}
	return Schema{cmp.Or(s.Base, p.Catalog.Replicated()), p.NewCatalog.Replicated()}
}

// Schema returns the one after the last statement.
func (s *Set) Schema() Schema {
	if n := len(s.Statements); n > 0 {
		return s.Statements[n-1].Schema
	}
	return Schema{}
}

// Add appends a statement.
func (s *Set) Add(st *Statement) {
	p := st.Plan
	st.Number, st.Schema, st.at = s.numbered, s.Schema().after(p), s.Rows.End()
	s.numbered++
	s.Statements = append(s.Statements, st)
	s.MayWrite(st.Tables...)
	p.AddTo(&s.footprint)
	for _, oid := range p.Changes {
		if p.Catalog.Replicated().RelationByOID(oid) == nil && p.NewCatalog.RelationByOID(oid) != nil {
			s.Made = with(s.Made, oid)
		}
	}
}

// Follow has the schema of the transaction take in a catalog that others have made, if that is a newer one. The error is
// catalog.ErrConflict if the two do not go together. The plans of the statements may stay behind until Settle.
func (s *Set) Follow(cat *catalog.Catalog) error {
	if err := s.tallies.follow(cat); err != nil {
		return err
	}
	now := s.Schema()
	if now.Base == nil {
		return s.rebase(cat, catalog.Others{})
	} else if now.Base.Version >= cat.Version {
		return nil
	}
	if !s.settled {
		if merged := s.footprint.Absorb(now.Catalog, now.Base, cat); merged != nil {
			s.Statements[len(s.Statements)-1].Schema = Schema{cat, merged}
			return nil
		}
	}
	return s.rebase(cat, cat.ChangedAfter(now.Base.Version))
}

// Settle comes before COMMIT uses the plans of the statements. From then on these are for the catalog that was followed last.
func (s *Set) Settle() error {
	s.settled = true
	if base := s.Schema().Base; base != nil {
		return s.rebase(base, catalog.Others{})
	}
	return nil
}

// rebase lays each statement over a catalog. The edits have not been checked against others yet.
func (s *Set) rebase(cat *catalog.Catalog, others catalog.Others) error {
	if len(s.Statements) == 0 || s.Statements[0].Plan.Version >= cat.Version {
		return nil
	}
	var schema Schema
	rebased := slices.Clone(s.Statements)
	for i, st := range s.Statements {
		if schema.Base == nil && st.Plan.Version >= cat.Version {
			break
		}
		p, err := st.Plan.Rebase(cmp.Or(schema.Catalog, cat), others)
		if err != nil {
			return err
		}
		p.AddTo(&s.footprint)
		schema, rebased[i] = schema.after(p), new(*st)
		rebased[i].Plan, rebased[i].Schema = p, schema
	}
	s.Statements = rebased
	return nil
}

// Dependencies are the relations that the changes are made for, as others have them.
func (s *Set) Dependencies() (list []raftlog.Dependency) {
	if len(s.Statements) == 1 && len(s.tallies.list) == 0 {
		return s.Statements[0].Plan.Used
	}
	seen := map[uint32]bool{}
	add := func(relation uint32, version raftlog.SchemaVersion) {
		if d := (raftlog.Dependency{Relation: relation, Version: version}); !seen[relation] {
			list, seen[relation] = append(list, d), true
		}
	}
	for _, t := range s.tallies.list {
		if oid := t.Table.OID; oid >= catalog.FirstUserOID && t.committed.RelationByOID(oid) != nil { // The log keeps no versions of the system's.
			add(oid, raftlog.SchemaVersion(t.committed.VersionOf(oid)))
		}
	}
	for _, st := range s.Statements {
		for _, d := range st.Plan.Used {
			if d.Relation == 0 && st.Schema.Base != nil {
				d.Version = raftlog.SchemaVersion(st.Schema.Base.Version)
			}
			add(d.Relation, d.Version)
		}
		for _, oid := range st.Plan.Changes {
			seen[oid] = true
		}
	}
	return list
}

// Conditions are those of all statements, and of the tables that have gone ahead.
func (s *Set) Conditions() (conditions []raftlog.Condition) {
	for _, st := range s.Statements {
		conditions = append(conditions, st.Conditions...)
	}
	if s.Replaced != nil {
		conditions = append(conditions, s.Replaced.Conditions...)
	}
	return conditions
}

// Definition returns the last one that a statement has given a tree, or "".
func (s *Set) Definition(tree string) string {
	definition, _ := s.lastDefinition(tree)
	return definition
}

// lastDefinition also returns the build that has the keys for that definition, or nil.
func (s *Set) lastDefinition(tree string) (string, *Built) {
	for _, st := range slices.Backward(s.Statements) {
		for _, op := range slices.Backward(st.Plan.Ops) {
			if op.Defines == tree {
				return op.SQL, st.builtAhead(op.SQL)
			}
		}
	}
	return "", nil
}

func (st *Statement) builtAhead(definition string) *Built {
	if at := slices.IndexFunc(st.Built, func(b Built) bool { return b.Definition == definition }); at >= 0 {
		return &st.Built[at]
	}
	return nil
}

// operations are those of its plan, with what the client's node has done for them. Those that store rewritten rows have none yet.
func (st *Statement) operations(format raftlog.Version) []raftlog.Operation {
	operations := plans.AppendOperations(nil, st.Plan.Statement, st.Number)
	for i := range operations {
		if op := &operations[i]; op.Kind == raftlog.OpFillColumn {
			op.Params = append(slices.Clip(op.Params), st.Missing[[2]string{string(op.Params[0].Bytes), string(op.Params[1].Bytes)}])
		}
	}
	for _, b := range st.Built {
		op := &operations[slices.IndexFunc(operations, func(op raftlog.Operation) bool { return op.SQL == b.Definition && op.Builds != "" })]
		*op = b.Build.Adopt(format, *op, b.Tracked, b.Copies)
	}
	return operations
}
