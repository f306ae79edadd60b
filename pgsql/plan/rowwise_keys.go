package plan

import (
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Where rows are written one by one SQLite only counts what foreign keys miss. Their actions and
// checks are parts, as they are queries in PostgreSQL (ri_triggers.c): actions fire triggers.

// action is what a foreign key does at an event of the table that it refers to.
type action struct {
	catalog.ForeignKeyRef
	event catalog.TriggerType
}

func (a action) kind() byte {
	if a.event == catalog.OnDelete {
		return a.Constraint.OnDelete
	}
	return a.Constraint.OnUpdate
}

func (a action) acts() bool { return a.kind() != 'a' && a.kind() != 'r' }

// causes is the event of the rows that refer.
func (a action) causes() catalog.TriggerType {
	if a.kind() == 'c' {
		return a.event
	}
	return catalog.OnUpdate
}

func (a action) sets(c *catalog.Column) bool {
	if some := a.Constraint.SetColumns; some != nil && a.event == catalog.OnDelete {
		return slices.Contains(some, c.Num)
	}
	return slices.Contains(a.Constraint.Columns, c.Num)
}

// referring returns the foreign keys from which an event may take what they refer to.
func (a planner) referring(rel *catalog.Relation, event catalog.TriggerType, sets func(*catalog.Column) bool) (refs []catalog.ForeignKeyRef) {
	if event == catalog.OnInsert {
		return nil
	}
	for _, ref := range a.Catalog.ReferencingForeignKeys(rel.OID) {
		if event == catalog.OnDelete || setsAny(rel, ref.Constraint.RefColumns, sets) {
			refs = append(refs, ref)
		}
	}
	return refs
}

// references plans the foreign keys at both ends of the rows.
func (c *changing) references(changes func(*catalog.Column) bool) {
	for _, ref := range c.referring(c.Relation, c.Event, changes) {
		act, r := action{ref, c.Event}, c.reference(ref, ref.Constraint.RefColumns, c.Old)
		r.Referenced, r.Restricts = true, act.kind() != 'a'
		if act.acts() {
			r.Action = c.action(act, r.Places)
		}
		c.RowChange.Keys = append(c.RowChange.Keys, r)
	}
	for _, k := range c.Relation.Constraints {
		if k.Kind == catalog.ForeignKey && c.Event != catalog.OnDelete && setsAny(c.Relation, k.Columns, changes) {
			c.RowChange.Keys = append(c.RowChange.Keys, c.reference(catalog.ForeignKeyRef{Relation: c.Relation, Constraint: k}, k.Columns, c.New))
		}
	}
}

// reference plans the check of a key that some columns of the old or the new row have.
func (c *changing) reference(ref catalog.ForeignKeyRef, columns []int16, row func(int) int) Reference {
	r := Reference{ForeignKeyRef: ref, Dangles: &Formula{}}
	for _, num := range columns {
		r.Places, r.Dangles.Params = append(r.Places, c.at(num)), append(r.Dangles.Params, ^row(c.at(num)))
	}
	has := func(rel *catalog.Relation, nums []int16) string {
		same := make([]string, len(nums))
		for i, num := range nums {
			same[i] = rel.ColumnByNum(num).Physical + " = ?" + strconv.Itoa(i+1)
		}
		return "EXISTS (SELECT 1 FROM " + rel.Physical + " WHERE " + strings.Join(same, " AND ") + ")"
	}
	k, parent := ref.Constraint, c.Catalog.RelationByOID(ref.Constraint.RefRelation)
	r.Dangles.Part = c.add(&Statement{
		Kind: Read, SQL: "SELECT 1 WHERE CASE WHEN NOT " + has(parent, k.RefColumns) + " THEN " + has(ref.Relation, k.Columns) + " END",
		Basis: Basis{ReadsRelations: []uint32{ref.Relation.OID, parent.OID}},
	})
	return r
}

// action plans the change of the rows that refer to a key at some places of the old row.
func (c *changing) action(act action, places []int) *RowChange {
	if planned := c.actions[act]; planned != nil {
		return planned
	}
	child := c.begin(act.Relation, act.causes())
	c.actions[act] = child.RowChange
	s := &analyze.Scope{}
	rows := c.RelationEntry(s, act.Relation)
	q := &tree.Query{Level: &s.Level, From: []tree.FromItem{&tree.FromEntry{Entry: rows}}}
	var set []tree.Assignment
	for i, num := range act.Constraint.Columns {
		column, key := act.Relation.ColumnByNum(num), c.Columns[places[i]]
		q.Where = tree.Both(q.Where, tree.Compare(tree.VarOf(rows, num), "=", inSlot(c.Old(places[i]), key)))
		switch {
		case !act.sets(column):
		case act.kind() == 'd':
			set = append(set, tree.Assignment{Column: column, X: analyze.Modifier{Analyzer: c.Analyzer}.DefaultOf(column)})
		case act.kind() == 'n':
			set = append(set, tree.Assignment{Column: column, X: &tree.Const{Base: tree.Typed(column.Type, -1, -1)}})
		case act.event == catalog.OnUpdate:
			set = append(set, tree.Assignment{Column: column, X: c.Assign(inSlot(c.New(places[i]), key), column, -1)})
		}
	}
	child.findOld(rows, q)
	child.assign(set)
	child.finish(act.sets, nil, nil)
	return child.RowChange
}

// Violation is the error for the key of a row that dangles.
func (r *Reference) Violation(cat *catalog.Catalog, row []types.Value, env *types.Env) error {
	t := &translation{cat: cat, env: env, raw: &pgerr.Error{Constraint: r.Constraint.Physical()}}
	var columns []string
	for i, num := range r.Constraint.Columns {
		columns, t.values = append(columns, catalog.ColumnPhysical(num)), append(t.values, row[r.Places[i]])
	}
	if t.raw.Column = strings.Join(columns, ","); r.Referenced {
		t.raw.DataType = "referenced"
	}
	return t.foreignKey()
}

// Violation is the error for a row that its view does not show.
func (k *RowCheck) Violation(of *RowChange, row []types.Value, env *types.Env) error {
	return pgerr.New(pgerr.WithCheckOptionViolation, "new row violates check option for view \"%s\"", k.View).
		WithDetail("%s", failingRow(of.Columns, row, env))
}
