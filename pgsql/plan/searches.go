package plan

import (
	"slices"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
)

// Search finds the stored rows of one table that meet some plain comparisons. Apply can repeat it (raftlog.Search).
type Search struct {
	table  *catalog.Relation
	fields []string
	terms  []searchTerm
}

// searchTerm is a raftlog.Comparison whose values are computed of the statement's parameters.
type searchTerm struct {
	raftlog.Comparison
	values []builtin.Formula
}

// Of returns the search for some parameters.
func (s *Search) Of(env *builtin.Env, params []types.Value) (*raftlog.Search, error) {
	bound := &raftlog.Search{Table: s.table.Physical, Fields: s.fields}
	for _, term := range s.terms {
		for _, value := range term.values {
			v, err := value(env, params)
			if err != nil {
				return nil, err
			}
			term.Values = append(term.Values, v.Clone())
		}
		bound.Terms = append(bound.Terms, term.Comparison)
	}
	return bound, nil
}

// hasKey tells whether apply finds the rows by a whole key of a plain unique index.
func (s *Search) hasKey(cat *catalog.Catalog) bool {
	lacks := func(key catalog.IndexColumn) bool {
		return key.Num == 0 || !slices.ContainsFunc(s.terms, func(t searchTerm) bool {
			return t.Operator == "=" && t.Field == s.table.ColumnByNum(key.Num).Physical && t.Collation == cat.KeyOrder(key).Collation(key.Type)
		})
	}
	return slices.ContainsFunc(s.table.Indexes, func(i *catalog.Index) bool {
		return i.Unique && descriptor.IsOrdered(i) && descriptor.IsPlain(cat, i) && !slices.ContainsFunc(i.Columns, lacks)
	})
}

// searches returns Statement.Searches. It has the tables that a query names once, and restricts by plain comparisons in WHERE.
func (a planner) searches(statement *tree.Query) map[uint32]*Search {
	found := map[uint32]*Search{}
	tree.EachQuery(statement, func(q *tree.Query) {
		for _, r := range tree.Leaves(q.From...) {
			if r.Kind != tree.RelationEntry {
				continue
			}
			for _, table := range r.Tables() {
				_, again := found[table.OID]
				if found[table.OID] = nil; !again && r.Family == nil && table.Stored() {
					found[table.OID] = a.search(r, q.Where, AllRows(table).fields)
				}
			}
		}
	})
	return found
}

// search returns one that finds at least the rows which meet a condition.
func (a planner) search(r *tree.Entry, where tree.Expr, fields []string) *Search {
	s := &Search{table: r.Relation, fields: fields}
	for _, x := range tree.Conjuncts(where) {
		if tree.EffectsOf(x) != 0 || tree.HasQuery(x) {
			continue
		}
		for _, plain := range restrictions(r, x) {
			column := r.Relation.Column(plain.column)
			if column.IsVirtual() || types.HasKeyForm(column.Type, column.Typmod) {
				continue
			}
			term := searchTerm{Comparison: raftlog.Comparison{Field: column.Physical, Operator: plain.op, Collation: plain.order.Collation(column.Type)}}
			for _, value := range plain.values {
				term.values = append(term.values, a.searchValue(value))
			}
			s.terms = append(s.terms, term)
		}
	}
	return s
}

// searchValue is function, but spares most queries by key a second plan.
func (a planner) searchValue(x tree.Expr) builtin.Formula {
	switch x := tree.WithoutRelabel(x).(type) {
	case *tree.Const:
		return func(*builtin.Env, []types.Value) (types.Value, error) { return x.Val, nil }
	case *tree.Param:
		return func(_ *builtin.Env, params []types.Value) (types.Value, error) { return params[x.Num-1], nil }
	}
	return a.function(x)
}

// fieldsRead returns the stored names of those columns of a table that a query or its policies read.
func fieldsRead(q *tree.Query, r *tree.Entry) (fields []string) {
	note := func(x tree.Expr) bool {
		switch v, ok := x.(*tree.Var); {
		case !ok || v.Entry != r:
		case r.Columns[v.Col].IsVersion() && r.Relation.Versioned:
			fields = append(fields, catalog.VersionColumn)
		case !r.Columns[v.Col].Hidden:
			fields = append(fields, r.Relation.ColumnByNum(r.Columns[v.Col].Num).Physical)
		}
		return true
	}
	tree.WalkQuery(q, note)
	tree.Walk(r.Filter, note)
	slices.Sort(fields)
	return slices.Compact(fields)
}

// AllRows returns the Search for all rows and columns of a table.
func AllRows(table *catalog.Relation) *Search {
	s := &Search{table: table}
	for _, c := range table.LiveColumns() {
		s.fields = append(s.fields, c.Physical)
	}
	return s
}
