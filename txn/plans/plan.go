package plans

import (
	"slices"
	"strings"
	"sync/atomic"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// Plan is a statement with its plan, ready to run. It is immutable, but for Last and Fingerprint, and shared by
// sessions.
type Plan struct {
	*plan.Statement
	Raw  ast.RawStmt
	Text string // the source text that the offsets of Raw refer to
	Circumstances

	Result []plan.Column        // that the client is shown, nil for none
	Encode [2]([]types.Encoder) // of the columns, in text and in binary format

	Used     []raftlog.Dependency // relations, at the versions that it was made for
	Touches  []uint32             // tables whose content decides about it
	sees     raftlog.Marks        // whose changes a query has to wait for; 0 is all
	MayWrite []uint32             // tables that a statement which writes names, and those that foreign keys' actions reach
	OIDs     catalog.OIDs         // that the objects which it makes have

	// NamesLocal tells that it uses a local relation, and readsSystem that it reads a system catalog.
	NamesLocal, readsSystem bool

	// TableLocks are taken before the statement runs, OptimisticLocks in the place of those of its rows.
	TableLocks, OptimisticLocks []locks.Item
	descendants                 map[uint32]descendantLocks
	// ChildAndParent tells that the table of a write which may be optimistic is at both ends of foreign keys. Apply only counts violations, so a new
	// row that is the parent of an old orphan would make up for the parent that it lacks itself.
	ChildAndParent bool
	// RekeysSeveral tells that a write may give several stored rows new unique keys. Repeatable tells that such a write can begin again
	// unnoticed until it stores the first of these rows.
	RekeysSeveral, Repeatable bool

	Kin

	// Last tells, and everybody may say, that the last SERIALIZABLE transaction which ran the
	// query wrote nothing after it.
	Last *atomic.Bool
	// Fingerprint is set by who needs it first.
	Fingerprint *atomic.Pointer[Fingerprint]
}

// Circumstances are those that a plan was made under.
type Circumstances struct {
	Version  uint64 // of the catalog
	Catalog  *catalog.Catalog
	Private  bool // the catalog is that of a transaction with DDL: others may have its version too
	Meaning  Meaning
	Settings *settings.State
	Literals *settings.State // that the texts of its constants were read under
	// Families, unless nil, is the earlier catalog whose children and partitions it goes over. Such a plan is for
	// one run of its statement.
	Families *catalog.Catalog
	// RoleOID is plan.Options.RoleOID.
	RoleOID uint32
	// Gone is plan.Options.Gone. A plan with any is for one run, too.
	Gone []uint32
	// Avoided is plan.Options.Avoided.
	Avoided []catalog.UniqueName
	// Replica, unless nil, takes the place of the statement: the plan is that of plan.Replicate.
	Replica *plan.Replica
}

// Fingerprint is a statement as pg_stat_statements knows it.
type Fingerprint struct {
	Text string
	ID   int64
}

// Kin is about the plans that are made of another one.
type Kin struct {
	// ForCall is 0, but for the plan of the query that makes the arguments of a call: its number
	// among Calls, from 1.
	ForCall int
	// ForPart is the same for the parts of a plan.Modify.
	ForPart int
	parts   []*Plan // without a catalog

	// IndexesExpressions tells that one of its tables has an index which only fits statements with their constants.
	IndexesExpressions bool

	variants *variants // of one that is Executable
}

// New wraps the plan of a statement of text, made for cat, with what running it needs.
func New(st *plan.Statement, raw ast.RawStmt, text string, cat *catalog.Catalog) *Plan {
	p := &Plan{Statement: st, Raw: raw, Text: text, Last: new(atomic.Bool), Fingerprint: new(atomic.Pointer[Fingerprint])}
	p.Version, p.Catalog = cat.Version, cat
	if st.Kind != plan.Copy && st.Columns != nil {
		p.Show(st.Columns)
	}
	p.Used = dependencies(st)
	for _, oid := range slices.Concat(st.ReadsRelations, st.DrawsFrom, []uint32{st.Target}) {
		r := cat.RelationByOID(oid)
		p.NamesLocal, p.readsSystem = p.NamesLocal || r.IsLocal(), p.readsSystem || r != nil && r.System && !r.OfLargeObjects()
	}
	if st.Executable {
		p.variants = &variants{}
	}
	p.IndexesExpressions = slices.ContainsFunc(st.ReadsRelations, func(oid uint32) bool { return cat.RelationByOID(oid).IndexesExpressions() })
	p.Touches, p.sees = touched(st, cat), seen(st, cat)
	if st.Kind != plan.Read {
		p.MayWrite = reached(cat, st.ReadsRelations)
	}
	p.TableLocks, p.descendants = tableLocks(st, raw.Stmt, cat)
	p.TableLocks = append(p.needLocks(), p.TableLocks...)
	if st.Modify != nil {
		for _, part := range st.Modify.Parts {
			planned := New(part, raw, text, cat)
			planned.Catalog, planned.ForPart = nil, len(p.parts)+1
			p.parts = append(p.parts, planned)
			if st.Reruns {
				p.OptimisticLocks = append(p.OptimisticLocks, optimisticLocks(part, cat)...)
				p.ChildAndParent = p.ChildAndParent || (st.Temporary || len(part.Parents) > 0) && len(cat.ReferencingForeignKeys(st.Target)) > 0
			}
		}
		p.RekeysSeveral = !st.Bounded && slices.ContainsFunc(st.Modify.Parts, rekeys)
		p.Repeatable = p.RekeysSeveral && p.isRepeatable()
	}
	return p
}

// dependencies returns Plan.Used of a statement.
func dependencies(st *plan.Statement) (used []raftlog.Dependency) {
	for _, d := range st.Depends {
		if !catalog.IsLocalVersion(d.Version) {
			used = append(used, raftlog.Dependency{Relation: d.Relation, Version: raftlog.SchemaVersion(d.Version)})
		}
	}
	return used
}

// UsesSchema tells whether the plan relies on more than its role's privileges.
func (p *Plan) UsesSchema() bool {
	return slices.ContainsFunc(p.Used, func(d raftlog.Dependency) bool { return d.Relation != raftlog.AuthorityRelation })
}

// AsksAuthority tells whether the plan relies on anybody's privileges.
func (p *Plan) AsksAuthority() bool {
	return slices.ContainsFunc(p.Used, func(d raftlog.Dependency) bool { return d.Relation == raftlog.AuthorityRelation })
}

// ControlsTransaction tells whether the statement is BEGIN, COMMIT, SAVEPOINT or one of their kin.
func (p *Plan) ControlsTransaction() bool {
	_, controls := p.Raw.Stmt.(*ast.TransactionStmt)
	return controls
}

// OfPart makes the plan of part number i.
func (p *Plan) OfPart(i int) *Plan {
	part := *p.parts[i]
	part.Circumstances = p.Circumstances
	return &part
}

// Like returns the plan that is made of p as another was made of an earlier plan of the statement,
// nil where there is none.
func (p *Plan) Like(was *Plan) *Plan {
	switch call, part := was.ForCall-1, was.ForPart-1; {
	case call < 0 && part < 0:
		return p
	case call >= 0 && call < len(p.Calls) && p.Calls[call].Query != nil:
		return p.OfCall(call)
	case part >= 0 && part < len(p.parts) && was.SamePart(p.parts[part].Statement):
		return p.OfPart(part)
	case part >= 0: // a partition may have got more parts, or fewer
		if at := slices.IndexFunc(p.parts, func(other *Plan) bool { return was.SamePart(other.Statement) }); at >= 0 {
			return p.OfPart(at)
		}
	}
	return nil
}

// OfCall makes the plan of the query for call number i.
func (p *Plan) OfCall(i int) *Plan {
	next := *p
	next.Statement, next.Result, next.ForCall, next.sees = p.Calls[i].Query, nil, i+1, 0
	next.variants = &variants{}
	if p.Kind == plan.Schema { // The query runs before the change, and sees nothing that this makes.
		next.Touches = slices.DeleteFunc(slices.Clone(p.Touches), func(oid uint32) bool { return p.Catalog.RelationByOID(oid) == nil })
	}
	return &next
}

// OfScan makes the plan of the query of scan number i.
func (p *Plan) OfScan(i int) *Plan {
	next := *p
	next.Statement, next.Result, next.sees = p.Scans[i], nil, 0
	return &next
}

// Explained returns the plan that runs the operators which EXPLAIN has planned of its statement.
func (p *Plan) Explained(shown *plan.Statement) *Plan {
	st := *p.Statement
	st.Planned, st.Calls, st.Modify = shown.Planned, slices.Clone(shown.Calls), shown.Modify
	next := New(&st, p.Raw, p.Text, p.Catalog)
	next.Circumstances, next.OIDs = p.Circumstances, p.OIDs
	return next
}

// Show sets the columns of the result.
func (p *Plan) Show(columns []plan.Column) {
	p.Result, p.Encode = columns, [2][]types.Encoder{make([]types.Encoder, len(columns)), make([]types.Encoder, len(columns))}
	for i := range columns {
		c := &columns[i]
		p.Encode[0][i] = types.TextEncoder(c.Type, c.ValueMod())
		p.Encode[1][i] = types.BinaryEncoder(c.Type, c.ValueMod())
	}
}

// SameResult tells whether a client that was told the columns of one plan can take the rows
// of the other.
func (p *Plan) SameResult(other *Plan) bool {
	return slices.EqualFunc(p.Result, other.Result, func(x, y plan.Column) bool {
		return x.Name == y.Name && x.Type == y.Type && x.Typmod == y.Typmod
	})
}

// SameCalls tells whether the parameters that one plan has from functions are those of another.
func (p *Plan) SameCalls(other *Plan) bool {
	return slices.EqualFunc(p.Calls, other.Calls, func(a, b plan.Call) bool { return a.Function == b.Function && a.Set == b.Set })
}

// Within returns that statement of another plan of the same text which is what p is of its own, or nil.
func (p *Plan) Within(st *plan.Statement) *plan.Statement {
	switch call, part := p.ForCall-1, p.ForPart-1; {
	case call >= len(st.Calls), part >= 0 && (st.Modify == nil || part >= len(st.Modify.Parts)):
		return nil
	case call >= 0:
		return st.Calls[call].Query
	case part >= 0:
		return st.Modify.Parts[part]
	}
	return st
}

// sourceMax is how much of a statement an error shows, in bytes.
const sourceMax = 200

// Source is the statement's text, as far as errors show it. Constants may be
// parameters in it.
func (p *Plan) Source() string {
	if p.Raw.Start < 0 || p.Raw.Start > p.Raw.End || p.Raw.End > len(p.Text) {
		return ""
	}
	text := strings.TrimSpace(p.Text[p.Raw.Start:p.Raw.End])
	if len(text) <= sourceMax {
		return text
	}
	return strings.ToValidUTF8(text[:sourceMax], "") + "…"
}

// Parameters are the types that the parameters have.
func (p *Plan) Parameters() []uint32 {
	params := make([]uint32, len(p.Params))
	for i, oid := range p.Params {
		params[i] = uint32(oid)
	}
	return params
}

// Created is the table with ON COMMIT that the statement creates, if any.
func (p *Plan) Created() []plan.OnCommit {
	if p.OnCommit == nil {
		return nil
	}
	return []plan.OnCommit{*p.OnCommit}
}

// Sequences are those that the statement makes, alters or sets back.
func (p *Plan) Sequences() (sequences []uint32) {
	for _, oid := range p.Changes {
		if p.NewCatalog.Sequence(oid) != nil {
			sequences = append(sequences, oid)
		}
	}
	for _, r := range p.Restarts {
		sequences = append(sequences, r.Sequence)
	}
	return sequences
}

// NewerThan tells whether the plan is for tables as they have become after a version
// of the schema.
func (p *Plan) NewerThan(version raftlog.SchemaVersion) bool {
	if p.Kind == plan.Schema {
		return p.Version > uint64(version)
	}
	return slices.ContainsFunc(p.Used, func(d raftlog.Dependency) bool { return d.Relation != 0 && d.Version > version })
}

// Fits tells whether the plan was made for the catalog.
func (p *Plan) Fits(cat *catalog.Catalog) bool {
	return p.Kind == plan.Utility || p.Version == cat.Version && p.Catalog.Local() == cat.Local() && (!p.Private || p.Catalog.Replicated() == cat.Replicated())
}

// Carry returns the plan for another catalog, in which nothing has changed that it is
// about, or nil.
func (p *Plan) Carry(cat *catalog.Catalog) *Plan {
	ofWholeSchema := func(d plan.Dependency) bool { return d.Relation == 0 }
	if p.Private || p.Catalog.Level != cat.Level || !p.Holds(cat) || p.Catalog.Local() != cat.Local() && slices.ContainsFunc(p.Depends, ofWholeSchema) {
		return nil
	}
	return p.Keep(cat)
}

// Keep is Carry for a statement that is under way, and so goes on with the functions that it has begun with. Only its
// tables must be what they were.
func (p *Plan) Keep(cat *catalog.Catalog) *Plan {
	for _, oid := range p.Touches { // foreign keys and what is at their other ends
		was, is := p.Catalog.RelationByOID(oid), cat.RelationByOID(oid)
		if was == nil || is == nil || was.Version != is.Version {
			return nil
		}
	}
	next := *p
	next.Version, next.Catalog = cat.Version, cat
	return &next
}

// Rebase is plan.Statement.Rebase. The statement has locked the relations that it uses, so only a fault lets others drop these, or alter the ones that it empties.
func (p *Plan) Rebase(cat *catalog.Catalog, others catalog.Others) (*Plan, error) {
	for _, oid := range p.ReadsRelations {
		was, is := p.Catalog.RelationByOID(oid), cat.RelationByOID(oid)
		if Lockable(was) && (is == nil || p.Kind != plan.Schema && p.Fill == nil && !(SameRows(was, is) && slices.Equal(was.StoredTables(), is.StoredTables()))) {
			return nil, catalog.ErrConflict
		}
	}
	st, err := p.Statement.Rebase(cat, others)
	if err != nil {
		return nil, err
	}
	next := *p
	next.Statement, next.Used, next.Version, next.Catalog = st, dependencies(st), cat.Version, cat.With(p.Catalog.Local())
	return &next, nil
}

// Without describes the result of a query without its last n columns.
func (p *Plan) Without(n int) *Plan {
	if n == 0 {
		return p
	}
	st := *p.Statement
	st.Columns = st.Columns[:len(st.Columns)-n]
	return New(&st, p.Raw, p.Text, p.Catalog)
}

// WithoutKeys returns the plan for a write whose rows are not checked against foreign keys.
func (p *Plan) WithoutKeys() *Plan {
	next, st := *p, *p.Statement
	next.Statement, st.KeysOff = &st, true
	return &next
}

// Replanning returns the circumstances for another plan of the statement. Once a statement is under way it keeps the
// children and partitions that it has found, as in PostgreSQL.
func (p *Plan) Replanning(cat *catalog.Catalog) Circumstances {
	under := Circumstances{Catalog: cat, Literals: p.Literals, Families: p.Families, Gone: p.Gone, Avoided: p.Avoided, Replica: p.Replica, RoleOID: p.RoleOID}
	if p.ForPart > 0 && p.Families == nil {
		under.Families = p.Catalog
	}
	return under
}

// Empty returns the plan of no statement, for work that needs only a catalog.
func Empty(cat *catalog.Catalog) *Plan {
	return &Plan{Statement: new(plan.Statement), Circumstances: Circumstances{Catalog: cat}}
}

// UnderWay returns the plan for a statement that has found its children and partitions.
func (p *Plan) UnderWay() *Plan {
	next := *p
	next.Families = p.Catalog
	return &next
}
