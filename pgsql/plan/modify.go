package plan

import (
	"reflect"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
	queryplanner "polyreme/pgsql/planner"
	"polyreme/pgsql/tree"
)

// Writes that the executor runs
//
// The executor's ModifyTable finds the rows of a write and computes what the statement says about them. All that the schema adds is
// planned here, for session/modify: generated columns, checks, routes to partitions, triggers and foreign keys.

// Modify is the plan of such a write.
type Modify struct {
	Stages []Stage      // the statement itself, or those that rules make of it
	Parts  []*Statement // that run by themselves within it
	// Truncate is the part that empties the tables of a TRUNCATE with triggers, or nil.
	Truncate *Formula
	// Params is how many parameters its stages have: the client's, those of Calls, and those of actions under rules.
	Params int

	rules string // what kind has made more of it than one change, or ""
}

// Stage is a query that may have ModifyTables.
type Stage struct {
	Part    int          // NoPart for the statement's own query
	Changes []*RowChange // by the numbers of the executor's actions
	Shows   bool         // its rows are the client's
	// Repeats tells that a run without a writer computes all that has decided about the rows.
	Repeats bool
	// Interleaves tells that a trigger or another function may wait between two of its rows.
	Interleaves bool
}

// Formula is a query over a frame, which has the values that belong to one row.
type Formula struct {
	Query   *queryplanner.Query // of one that reads no table; else nil
	Part    int                 // of all others
	Params  []int               // for each of its own: the slot of the frame
	Columns int
	Into    []int // the slots that its columns go to, if they do
}

// NoPart is the number of no part.
const NoPart = -1

// The first slots of a frame. Those of the old row follow, then those of the new one, then its hidden
// columns.
const (
	SlotPlace   = iota // of the row in its table
	SlotTable          // the OID of that table
	SlotVersion        // of the old row, or NULL
	slotOld
)

// RowChange is INSERT, UPDATE, DELETE or TRUNCATE of one relation.
type RowChange struct {
	Relation *catalog.Relation
	Columns  []*catalog.Column // of its rows
	Event    catalog.TriggerType
	Slots    int // of a frame

	Counts bool // its rows are those of the command tag
	Merges bool // it is a clause of MERGE
	// ChecksLate tells that its parents are locked only when its events are followed. It is SET DEFAULT, and the other keys of its cause come first.
	ChecksLate bool
	// ShowsRowID tells that RETURNING reads the ctid of a new row.
	ShowsRowID bool
	Unread     []bool // tree.Write.Unread
	// KeyForms are the columns that have a types.KeyForm.
	KeyForms []KeyFormColumn

	Find       *Formula // of ON CONFLICT: the row that is in the way of a new one; of a Member: its other columns
	Generated  *Formula
	Checks     []RowCheck   // WITH CHECK OPTION
	Conflict   *RowChange   // of the row that is in the way; without an Event for DO NOTHING
	Arbiters   []uint32     // the indexes of ON CONFLICT in the table
	Upsert     int          // the part that writes many rows of ON CONFLICT at once, or NoPart
	Triggers   []RowTrigger // that the event fires, by name
	Keys       []Reference  // foreign keys, at either end
	Exclusions []Exclusion
	// AllParents, of an UPDATE, has all foreign keys of the table, also those whose columns stay.
	AllParents []Reference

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
	// Verdict is the slot that keeps the result of Condition from the change of a row until the trigger fires after it. It is 0 for
	// other triggers.
	Verdict int
}

// BeforeEachRow tells whether it may change a row, or keep it from changing.
func (t RowTrigger) BeforeEachRow() bool {
	return t.Type.Has(catalog.Before) && t.Type.Has(catalog.ForEachRow)
}

// RowCheck is the condition of a view or a policy. It is the check with the same number of the executor's action.
type RowCheck struct {
	View    string
	When    CheckTime
	refusal string // by a policy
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
	Referenced    bool         // the row is the one that others refer to
	Places        []int        // of the key in the row
	Action        *Stage       // on those that refer to it, or nil; its parameter is a list of old and new keys
	Ruled         *RuledAction // in its place, where their table has rules
	Asserted      bool         // apply does not know it (catalog.KeyAsserted)
	Restricts     bool         // its check cannot be deferred
	FollowsAction bool         // the check comes after an action: its own, or that of a partitioned table
	Always        bool         // its check may fail although no key is missing
	// Tables, of a key that is Asserted, are those at both of its ends.
	Tables []uint32
}

// RuledAction is the statements that rules make of the action of a foreign key.
type RuledAction struct {
	Slots  []int // of the frame of its cause, which they read
	Param  int   // as the parameters from this one on
	Stages []Stage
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

// rowPlanner makes a Modify.
type rowPlanner struct {
	planner
	st      *Statement
	actions map[action]*Stage
	ruled   map[action]*RuledAction
}

func (a planner) beginModify(st *Statement) rowPlanner {
	st.Kind, st.Modify = Write, &Modify{Params: a.names.Common.Params}
	return rowPlanner{planner: a, st: st, actions: map[action]*Stage{}, ruled: map[action]*RuledAction{}}
}

// modify completes the plan of a statement whose query writes, itself or in WITH.
func (a planner) modify(st *Statement, q *tree.Query) *Statement {
	p, stage := a.beginModify(st), Stage{Part: NoPart, Shows: st.Columns != nil}
	p.changes(&stage, q, true)
	st.Modify.Stages = []Stage{stage}
	if st.Bounded {
		a.describeBounded(st, q, stage.Changes)
	}
	a.planQuery(st, q)
	return st
}

// partStage plans a statement that a rule has made.
func (p rowPlanner) partStage(s *tree.Step) Stage {
	q := s.AsQuery(&p.names.Common)
	stage := Stage{Shows: q.Write != nil && len(q.Targets) > 0}
	p.changes(&stage, q, true)
	part := p.partOf(q)
	p.planQuery(part, q)
	p.st.Locks = append(p.st.Locks, part.Locks...)
	stage.Part = p.add(part)
	return stage
}

// changes gives a stage those of all writes in its query. With named these are among the targets of the statement.
func (p rowPlanner) changes(stage *Stage, statement *tree.Query, named bool) {
	var writes []*tree.Query
	tree.EachQuery(statement, func(q *tree.Query) {
		if q.Write != nil {
			writes = append(writes, q)
		}
	})
	for _, q := range writes {
		if rel := q.Write.Target.Relation; named && p.st.Target == 0 {
			p.st.Target, p.st.target = rel.OID, rel
		} else if named && rel.OID != p.st.Target {
			p.st.OtherTargets = append(p.st.OtherTargets, rel.OID)
		}
		p.write(stage, q)
	}
	stage.Interleaves = slices.ContainsFunc(stage.Changes, firesBefore) || tree.QueryContains(statement, mayWait)
	stage.Repeats = len(writes) == 1 && statement.Write != nil && !readsLate(statement) && !returnsJoined(statement)
}

// firesBefore tells whether a change has a BEFORE trigger for each row, in its table or in a descendant.
func firesBefore(c *RowChange) bool {
	for _, m := range c.Members { // in any order: one is enough
		if slices.ContainsFunc(m.Triggers, RowTrigger.BeforeEachRow) {
			return true
		}
	}
	return slices.ContainsFunc(c.Triggers, RowTrigger.BeforeEachRow)
}

func mayWait(x tree.Expr) bool {
	f, calls := x.(*tree.Call)
	return tree.MayWrite(x) || calls && f.Fn.Effects.Has(effect.TakesAdvisory)
}

// returnsJoined tells whether RETURNING may show columns of other tables than the one that is written.
func returnsJoined(q *tree.Query) bool {
	joined := func(x tree.Expr) bool {
		v, ok := x.(*tree.Var)
		return ok && v.Entry != q.Write.Target
	}
	return slices.ContainsFunc(q.Targets, func(t tree.Target) bool { return tree.Contains(t.X, joined) })
}

// readsLate tells whether a write has a sub-query that runs only after a row is written.
func readsLate(q *tree.Query) (reads bool) {
	for _, a := range q.Write.Actions {
		(&tree.Action{Checks: a.Checks, Conflict: a.Conflict}).Walk(func(x tree.Expr) bool {
			reads = reads || tree.HasQuery(x)
			return false
		})
	}
	return reads || slices.ContainsFunc(q.Targets, func(t tree.Target) bool { return tree.HasQuery(t.X) })
}

// truncate plans TRUNCATE.
func (a planner) truncate(s *ast.TruncateStmt) *Statement {
	change, tables := a.ddl().Truncate(s)
	st := a.schemaChange(change)
	st.Tag = "TRUNCATE TABLE"
	if !slices.ContainsFunc(tables, func(r *catalog.Relation) bool { return fired(r, catalog.OnTruncate, nil) != nil }) {
		return st
	}
	itself := *st
	a.finish(&itself)
	kind := st.Kind
	p, stage := a.beginModify(st), Stage{}
	st.Kind, st.Ops, st.Modify.Truncate = kind, nil, &Formula{Part: p.add(&itself)}
	for _, rel := range tables {
		c := p.begin(rel, catalog.OnTruncate)
		c.triggers(nil)
		stage.Changes = append(stage.Changes, c.RowChange)
	}
	st.Modify.Stages = []Stage{stage}
	return st
}

// finishParts gives the parts that use tables what the statement is made for.
func (st *Statement) finishParts() {
	if st.Modify == nil {
		return
	}
	for _, part := range st.Modify.Parts {
		part.Params, part.path, part.Tag, part.SystemColumns = st.Params, st.path, st.Tag, st.SystemColumns
		part.CtidLimits = nil // These name the parameters of the statement, and a part has its own.
		if len(part.ReadsRelations) > 0 && (!part.Direct || part.Depends == nil) {
			part.Depends, part.names = st.Depends, st.names
		}
	}
}

// SamePart tells whether the part of another plan of the statement can take the place of this one.
func (st *Statement) SamePart(other *Statement) bool {
	if st.Direct {
		return other.Direct && st.MeetsRivals == other.MeetsRivals && st.Target == other.Target && st.Effects == other.Effects && checksAll(st.enforced, other.enforced) &&
			reflect.DeepEqual(st.target.Columns, other.target.Columns) && reflect.DeepEqual(st.target.Triggers, other.target.Triggers) &&
			slices.Equal(st.target.HiddenColumns(), other.target.HiddenColumns())
	}
	return st.about == other.about && slices.Equal(st.ReadsRelations, other.ReadsRelations) && reflect.DeepEqual(st.Ops, other.Ops)
}

// checksAll tells whether a plan that checks some constraints does all that one with others would.
func checksAll(checked, others []uint32) bool {
	return !slices.ContainsFunc(others, func(oid uint32) bool { return !slices.Contains(checked, oid) })
}

// KeyFormColumn is one of RowChange.Columns whose table may keep less than a statement gives it.
type KeyFormColumn struct {
	descriptor.Field
	At int
}
