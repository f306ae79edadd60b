package plan

import (
	"reflect"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan/ddl"
	"polyreme/pgsql/plan/tree"
	"polyreme/pgsql/types"
)

// Writes that go row by row
//
// SQLite cannot stop within a write for a function that has statements of its own. So a write that
// fires triggers, or calls such functions for its rows, is planned as parts: queries that find its
// rows and compute their values, and changes of single rows. session/rowwise runs them, and the
// functions between them. docs/decisions/0037 has the reasons.

// Rowwise is the plan of such a write.
type Rowwise struct {
	Parts  []*Statement
	Stages []Stage
	Result *Formula // the query after WITH, or TRUNCATE itself; nil where the last stage gives the result
	Apart  bool     // each stage is a statement by itself, as rules make them
	Merges bool     // it is MERGE
	// Matches, of MERGE, gives all rows of the target that the source has a match for. After a wait the clauses look at these
	// alone (Locking.Again). It is nil where no clause waits for rows, or they have to start anew.
	Matches *Formula
	// Params is how many parameters the parts have in common: the client's, those of Calls, and the rows
	// that stages keep.
	Params int

	rules string // what kind has made more of it than one change, or ""
}

// locks are those of the locking clauses of all parts.
func (r *Rowwise) locks() (all []tree.RowLock) {
	for _, part := range r.Parts {
		for _, l := range part.Locks {
			if !l.Changes {
				all = append(all, l.RowLock)
			}
		}
		all = append(all, part.Inner...)
	}
	return all
}

// ReadsOnce tells whether the first stage is an UPDATE or DELETE, and neither a later one nor the result reads tables
// to find its rows. What the statement sees is then decided by one query. So it is for MERGE by Matches.
func (r *Rowwise) ReadsOnce() bool {
	if r.Merges {
		return r.Matches != nil && r.Stages[0].Change != nil
	}
	if first := r.Stages[0].Change; first == nil || first.Event == catalog.OnInsert || r.Apart {
		return false
	}
	later := []*Formula{r.Result}
	for _, s := range r.Stages[1:] {
		if later = append(later, s.Query); s.Change != nil {
			later = append(later, s.Change.Find)
		}
	}
	return !slices.ContainsFunc(later, func(f *Formula) bool { return f != nil && f.Part != NoPart && len(r.Parts[f.Part].ReadsRelations) > 0 })
}

// Stage is a statement of WITH, a clause of MERGE, or the write itself.
type Stage struct {
	Query  *Formula   // whose rows are kept; or
	Change *RowChange // whose RETURNING is
	Keep   int        // the parameter that gets the rows, 0 where nobody reads them
	Counts bool       // its rows are those of the command tag
	Shows  bool       // its rows are Statement.Unasked
	Hidden bool       // later stages read its table, and must not see the change
}

// Formula is a part and what it is given. It works on a frame: the values that belong to one row.
type Formula struct {
	Part    int   // NoPart where its one row is what Params says
	Params  []int // for each of its own: $n of the statement, or ^slot of the frame
	Columns int
	Into    []int // the slots that its columns go to, if they do
	// Earlier tells that it has to see the tables as they were before the statement. Of one that is volatile
	// First has the pieces that have to, which fill slots for it.
	Earlier bool
	First   []*Formula
}

// NoPart is the part of a formula that computes nothing.
const NoPart = -1

// The first slots of a frame. Those of the old row follow, then those of the new one, then its hidden
// columns, then what is needed of other tables.
const (
	SlotPlace = iota // of the row in its table
	SlotFound        // 1 where there is an old row, else 0
	SlotTable        // the OID of that table
	slotOld
)

// RowChange is INSERT, UPDATE, DELETE or TRUNCATE of one relation.
type RowChange struct {
	Relation *catalog.Relation
	Columns  []*catalog.Column // of its rows
	Event    catalog.TriggerType
	Slots    int // of a frame

	Find       *Formula   // a frame for each row; of ON CONFLICT and of an action, given the frame of their cause
	Where      *Formula   // of ON CONFLICT DO UPDATE
	Values     []*Formula // new values that are computed when it is the row's turn
	Sets       []int      // slots that the statement assigns
	Generated  *Formula
	Checks     []RowCheck // WITH CHECK OPTION
	Conflict   *RowChange // of the row that is in the way; without an Event for DO NOTHING
	Returning  *Formula
	Triggers   []RowTrigger // that the event fires, by name
	Keys       []Reference  // foreign keys, at either end
	Exclusions []Exclusion

	Write int // the part that writes

	Computed
	Family
}

// Old is the slot of column number i of the old row.
func (c *RowChange) Old(i int) int { return slotOld + i }

// New is the slot of column number i of the new row.
func (c *RowChange) New(i int) int { return slotOld + len(c.Columns) + i }

// at is the place of a column in rows.
func (c *RowChange) at(num int16) int {
	return slices.IndexFunc(c.Columns, func(column *catalog.Column) bool { return column.Num == num })
}

// RowTrigger is a trigger with what is planned of it.
type RowTrigger struct {
	*catalog.Trigger
	Condition *Formula // nil for always
	Assigns   *Formula // in the place of a function of PostgreSQL's
}

// BeforeEachRow tells whether it may change a row, or keep it from changing.
func (t RowTrigger) BeforeEachRow() bool {
	return t.Type.Has(catalog.Before) && t.Type.Has(catalog.ForEachRow)
}

// RowCheck is the condition of a view that new rows must meet.
type RowCheck struct {
	View      string
	Condition *Formula
	When      CheckTime
	refusal   string // by a policy
}

// CheckTime is when in the turn of a row it is checked.
type CheckTime uint8

// The times.
const (
	WhenStored   CheckTime = iota // CHECK OPTION
	WhenFound                     // USING of a policy
	WhenComputed                  // its WITH CHECK, to which the row must not be there yet
)

// Reference is a foreign key as a row at one of its ends sees it.
type Reference struct {
	catalog.ForeignKeyRef
	Referenced bool         // the row is the one that others refer to
	Places     []int        // of the key in the row
	Action     *RowChange   // on those that refer to it, or nil
	Ruled      *RuledAction // in its place, where their table has rules
	Asserted   bool         // SQLite does not know it: it refers to a partitioned table
	Restricts  bool         // its check cannot be deferred
	Dangles    *Formula     // has a row where the key is referred to, and is not there
}

// RuledAction is the statements that rules make of the action of a foreign key.
type RuledAction struct {
	Slots  []int // of the frame of its cause, which they read
	Param  int   // as the parameters from this one on
	Stages []Stage
}

// demandRows has the statement planned row by row if an event needs that. sets tells the columns
// of an UPDATE.
func (a planner) demandRows(st *Statement, rel *catalog.Relation, event catalog.TriggerType, sets func(*catalog.Column) bool) {
	seen := map[action]bool{}
	var reach func(rel *catalog.Relation, event catalog.TriggerType, sets func(*catalog.Column) bool)
	reach = func(rel *catalog.Relation, event catalog.TriggerType, sets func(*catalog.Column) bool) {
		if len(fired(rel, event, sets)) > 0 || len(excluding(rel, event, sets)) > 0 || event == catalog.OnInsert && rel.Key != nil ||
			slices.ContainsFunc(a.ownKeys(rel, event, sets), a.asserted) || a.testsOnClient(rel, event, sets) || a.fillsHidden(rel, event, sets) {
			a.analyzer.Steps.DemandRows()
		}
		for _, ref := range a.referring(rel, event, sets) {
			if a.asserted(ref) {
				a.analyzer.Steps.DemandRows()
			}
			act := action{ref, event, rel.OID}
			if !act.acts() || seen[act] {
				continue
			}
			seen[act] = true
			st.relyOn(ref.Relation) // it may get triggers
			if a.analyzer.HasRules(ref.Relation, act.causes()) {
				a.analyzer.Steps.DemandRows()
			}
			if act.kind() == 'd' || ref.Constraint.SetColumns != nil || ref.Relation.Key != nil && act.causes() == catalog.OnUpdate || a.changesEqualKeys(act) {
				a.analyzer.Steps.DemandRows() // SQLite does not know the defaults, sets all columns, and moves no rows
			}
			if act.causes() == catalog.OnUpdate && slices.ContainsFunc(ref.Relation.Columns, func(c *catalog.Column) bool { return c.Generated != 0 && !c.Dropped }) {
				a.analyzer.Steps.DemandRows() // nor does it know generated columns
			}
			reach(ref.Relation, act.causes(), act.sets)
		}
	}
	reach(rel, event, sets)
}

// demandRowsOf is demandRows for a step.
func (a planner) demandRowsOf(st *Statement, s *tree.Step) {
	if a.demandRowsToSee(s); s.Change != nil {
		a.demandRows(st, s.Table(), eventOf(s.Change), s.Change.Sets)
		return
	}
	a.demandRows(st, s.Table(), catalog.OnInsert, nil)
	if k := s.Insert.Conflict; k != nil && k.Update {
		a.demandRows(st, s.Table(), catalog.OnUpdate, (&tree.Change{Set: k.Set}).Sets)
	}
}

func eventOf(c *tree.Change) catalog.TriggerType {
	if c.Deletes {
		return catalog.OnDelete
	}
	return catalog.OnUpdate
}

// fired returns the triggers that an event may fire.
func fired(rel *catalog.Relation, event catalog.TriggerType, sets func(*catalog.Column) bool) (list []*catalog.Trigger) {
	for _, t := range rel.Triggers {
		if t.Enabled != 'D' && t.Type.Has(event) && (event != catalog.OnUpdate || t.Columns == nil || setsAny(rel, t.Columns, sets)) {
			list = append(list, t)
		}
	}
	return list
}

func setsAny(rel *catalog.Relation, nums []int16, sets func(*catalog.Column) bool) bool {
	return slices.ContainsFunc(nums, func(num int16) bool { return sets(rel.ColumnByNum(num)) })
}

// rowPlanner makes a Rowwise.
type rowPlanner struct {
	planner
	st         *Statement
	actions    map[action]*RowChange
	ruled      map[action]*RuledAction
	onConflict bool // the INSERT that is being planned has that clause
}

// rowwise completes the plan of a statement with the steps of its WITH clause, and those given.
// result is its query, if it is one.
func (a planner) rowwise(st *Statement, result *tree.Query, own ...tree.Step) *Statement {
	p := rowPlanner{planner: a, st: st, actions: map[action]*RowChange{}, ruled: map[action]*RuledAction{}}
	steps := append(a.analyzer.Steps.First, own...)
	for _, s := range steps {
		if s.Keep != nil {
			a.names.Common.Params++
			s.Keep.Param = a.names.Common.Params
		}
	}
	r := &Rowwise{Params: a.names.Common.Params}
	st.Kind, st.Rowwise, a.analyzer.Steps.Written = Write, r, true
	planMatches := p.matches(steps)
	for i := range steps {
		stage := p.stage(&steps[i])
		if stage.Change != nil {
			p.hide(stage.Change.Find)
		}
		p.hide(stage.Query)
		r.Stages = append(r.Stages, stage)
	}
	if planMatches(); slices.ContainsFunc(r.Parts, func(part *Statement) bool { return part.Inner != nil }) {
		r.Matches = nil
	}
	if result != nil {
		defer p.adviseResult(result)()
		r.Result = p.formula(result, nil)
		p.hide(r.Result)
	}
	return st
}

// matches begins Rowwise.Matches, which the clauses have to know of. It is finished after them, so that they are optimized as without it.
func (p rowPlanner) matches(steps []tree.Step) (finish func()) {
	at := slices.IndexFunc(steps, func(s tree.Step) bool { return s.Change != nil && s.Query != nil })
	if at < 0 || p.st.Tag != "MERGE" {
		return func() {}
	}
	q := *steps[at].Query
	q.Where, q.Targets = nil, []tree.Target{{X: tree.NewInt(1, types.Int4OID)}}
	claims := tree.TableClaims(steps[at].Change.Target, ast.LockingClause{Strength: ast.ForNoKeyUpdate})
	p.st.Rowwise.Matches = new(Formula)
	return func() {
		defer p.adviseShared(&q, rowIDs(claims)...)()
		p.st.Rowwise.Matches = p.finding(&q, nil, claims)
	}
}

func rowIDs(claims []tree.Claim) (list []tree.Expr) {
	for _, claim := range claims {
		list = append(list, claim.RowID)
	}
	return list
}

func (p rowPlanner) stage(s *tree.Step) Stage {
	stage := Stage{Counts: s.Counts}
	if s.Keep != nil {
		stage.Keep = s.Keep.Param
	}
	switch {
	case s.Insert != nil:
		stage.Change = p.insert(s.Insert, s.Query)
	case s.Change != nil:
		stage.Change = p.change(s.Change, s.Query)
	default:
		q := lockingWithin(s.Query)
		p.adviseStep(q)
		stage.Query = p.formula(q, nil)
		return stage
	}
	if rel := s.Table(); p.st.Target == 0 {
		p.st.Target, p.st.target = rel.OID, rel
	} else if rel.OID != p.st.Target {
		p.st.OtherTargets = append(p.st.OtherTargets, rel.OID)
	}
	return stage
}

// lockingWithin returns the query of WITH itself in the place of one that keeps its rows, where it
// locks them: only the outermost query does.
func lockingWithin(keeps *tree.Query) *tree.Query {
	last := len(keeps.CTEs) - 1
	if last < 0 || len(keeps.Locking) > 0 {
		return keeps
	}
	q := *keeps.CTEs[last].Query
	if len(q.Locking) == 0 || len(q.Visible()) != len(keeps.Targets) {
		return keeps
	}
	q.CTEs, q.Recurse = append(keeps.CTEs[:last:last], q.CTEs...), q.Recurse || keeps.Recurse
	return &q
}

// hide marks the stages so far whose tables a query reads.
func (p rowPlanner) hide(from *Formula) {
	if from == nil || from.Part == NoPart {
		return
	}
	r := p.st.Rowwise
	for i, s := range r.Stages {
		if s.Change != nil && slices.ContainsFunc(r.Parts[from.Part].ReadsRelations, func(oid uint32) bool {
			return oid == s.Change.Relation.OID || s.Change.Members[oid] != nil
		}) {
			r.Stages[i].Hidden = true
		}
	}
}

// truncate plans TRUNCATE.
func (a planner) truncate(s *ast.TruncateStmt) *Statement {
	change, tables := ddl.New(a.analyzer).Truncate(s)
	st := a.schemaChange(change)
	st.Tag = "TRUNCATE TABLE"
	if !slices.ContainsFunc(tables, func(r *catalog.Relation) bool { return fired(r, catalog.OnTruncate, nil) != nil }) {
		return st
	}
	itself := *st
	a.finish(&itself)
	st.Ops, st.Rowwise = nil, &Rowwise{Parts: []*Statement{&itself}, Result: &Formula{}}
	for _, rel := range tables {
		c := rowPlanner{planner: a, st: st}.begin(rel, catalog.OnTruncate)
		c.triggers(nil)
		st.Rowwise.Stages = append(st.Rowwise.Stages, Stage{Change: c.RowChange})
	}
	return st
}

// finishParts gives the parts that use tables what the statement is made for.
func (st *Statement) finishParts() {
	if st.Rowwise == nil {
		return
	}
	for _, part := range st.Rowwise.Parts {
		part.Params, part.path, part.Tag = st.Params, st.path, st.Tag
		if len(part.ReadsRelations) > 0 && (!part.Direct || part.Depends == nil) {
			part.Depends, part.names = st.Depends, st.names
		}
	}
}

// SamePart tells whether the part of another plan of the statement can take the place of this one.
func (st *Statement) SamePart(other *Statement) bool {
	if st.Direct {
		return other.Direct && st.Target == other.Target && st.Effects == other.Effects && slices.Equal(st.asserted, other.asserted) &&
			reflect.DeepEqual(st.target.Columns, other.target.Columns) && reflect.DeepEqual(st.target.Triggers, other.target.Triggers) &&
			slices.Equal(st.target.HiddenColumns(), other.target.HiddenColumns())
	}
	return st.SQL == other.SQL && reflect.DeepEqual(st.Ops, other.Ops)
}
