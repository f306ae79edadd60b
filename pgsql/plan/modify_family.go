package plan

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// A write to a table with descendants finds its rows, computes their values and RETURNING, and fires
// triggers for the statement as one to that table. Between these each row is one of the table that
// stores it, with that one's triggers and constraints.

// Family is what a RowChange has of the descendants of its table.
type Family struct {
	Members map[uint32]*Member // the tables that store rows; nil where the change is of one table alone
	Route   *Route             // where a new row may belong to another partition than the old one
	Within  *Formula           // what new rows meet where the table is a partition itself
}

// Member is the change of rows of one such table. Its Find, if any, gives the columns that it has
// more, for the frame of the statement's table.
type Member struct {
	*RowChange
	Places []int // that the columns of the statement's table have in its rows

	Leave, Arrive *RowChange // DELETE and INSERT of a row that UPDATE moves; nil where none may
	Pinned        error      // why no row can leave, or nil
}

// Route finds the partition of a new row.
type Route struct {
	Table *catalog.Relation
	Key   *Formula // nil for a table that stores rows; where the bounds take hashes, it gives the key again with these
	Below []*Route // the default partition last
	path  []string // by which its error names functions
	// Within is what the rows of a default partition meet, where that may have lost keys since the statement began.
	Within *Formula
	types  []types.OID
	search *catalog.PartitionSearch // among Below
}

// Choose returns the partition for what Key gives.
func (r *Route) Choose(cat *catalog.Catalog, values []types.Value, env *types.Env) (*Route, error) {
	key := make([]catalog.Datum, len(r.types))
	for i, v := range values[len(values)-len(key):] {
		key[i].Value = v
	}
	if n := r.search.Find(key); n >= 0 {
		if foreign := r.Below[n].Table.Foreign; foreign != nil {
			return nil, cat.NoHandler(foreign.Server)
		}
		return r.Below[n], nil
	}
	t := &translation{cat: cat, rel: r.Table, env: env, path: r.path}
	texts := make([]string, len(key))
	for i, v := range values[:len(key)] {
		texts[i] = string(clip([]byte(t.valueText(r.types[i], -1, v)), 0))
	}
	return nil, t.base(pgerr.CheckViolation, "no partition of relation \"%s\" found for row", r.Table.Name).
		WithDetail("Partition key of the failing row contains (%s) = (%s).", t.printer().PartitionColumns(r.Table, true, false), strings.Join(texts, ", "))
}

// reach appends the tables that a new row may go to. value gives its columns by name, nil for one that is not known.
func (r *Route) reach(tables []*catalog.Relation, value func(column string) *tree.Const) []*catalog.Relation {
	if r.Key == nil {
		return append(tables, r.Table)
	}
	var key []catalog.Datum
	for _, column := range r.Table.Key.Columns {
		if c := r.Table.ColumnByNum(column.Num); c != nil && value(c.Name) != nil {
			key = append(key, catalog.Datum{Value: value(c.Name).Val})
		}
	}
	for _, below := range r.Below {
		if b := below.Table.Bound; len(key) < len(r.types) || b.TakesHashes() {
			tables = below.reach(tables, value)
		} else if b.Default || b.Holds(key) {
			return below.reach(tables, value)
		}
	}
	return tables
}

// pruneInsert notes which partitions an INSERT needs. ON CONFLICT finds its rows in the same ones.
func (c *changing) pruneInsert() {
	route, set, rows := c.Route, c.set, c.rows
	all := &c.names.Common.Prunings
	*all = slices.DeleteFunc(*all, func(p tree.Pruning) bool { return p.Entry == c.target })
	*all = append(*all, tree.Pruning{Needs: func(params []types.Value) (tables []*catalog.Relation) {
		if len(rows) == 0 {
			return route.reach(nil, func(string) *tree.Const { return nil })
		}
		for _, row := range rows {
			before, known := len(tables), true
			tables = route.reach(tables, func(name string) (k *tree.Const) {
				if at := slices.IndexFunc(set, func(a tree.Assignment) bool { return a.Column.Name == name }); at >= 0 {
					k, _ = tree.Bound(row[at], params).(*tree.Const)
				}
				known = known && k != nil
				return k
			})
			if !known && len(tables) > before+1 { // it spares the other rows the way over all partitions
				return route.reach(nil, func(string) *tree.Const { return nil })
			}
		}
		return tables
	}})
}

// Outside is the error for a row that does not meet Within of a table.
func (c *RowChange) Outside(table *catalog.Relation, row []types.Value, env *types.Env) error {
	return (&translation{rel: table}).outside(failingRow(c.Columns, row, env))
}

// spreads tells whether a write to an entry is one to its descendants.
func spreads(target *tree.Entry, event catalog.TriggerType) bool {
	if event == catalog.OnInsert {
		return target.Relation.Key != nil
	}
	return target.Family != nil
}

// spread plans the descendants. gives tells the columns that the statement names.
func (c *changing) spread(gives func(*catalog.Column) bool) {
	all := tree.Entry{Relation: c.Relation} // new rows are routed, also where ONLY is read
	c.names.Descend(&all, false)
	family := all.Family
	defer maps.Copy(c.names.Found.Descendants, maps.Clone(c.names.Found.Descendants)) // to plan their parts is not to name them
	moves := c.Event == catalog.OnUpdate && c.mayMove(family, gives)
	c.Triggers = slices.DeleteFunc(c.Triggers, func(t RowTrigger) bool { return t.Type.Has(catalog.ForEachRow) })
	c.Members, c.Generated = map[uint32]*Member{}, nil
	if c.Relation.Key != nil { // for these a row that moves is updated
		c.referredTo(c.referring(c.Relation, c.Event, func(*catalog.Column) bool { return true }))
	}
	// A new partition leaves the parts of the others their numbers.
	slices.SortFunc(family, func(a, b *catalog.Relation) int { return cmp.Compare(a.OID, b.OID) })
	for _, table := range family {
		if table.Key == nil {
			c.Members[table.OID] = c.member(table, gives, moves && !c.upserts)
			c.st.OtherTargets = append(c.st.OtherTargets, table.OID)
		}
	}
	if moves && !c.upserts {
		c.names.Common.Prunings = append(c.names.Common.Prunings, tree.Pruning{Needs: func([]types.Value) []*catalog.Relation { return family }})
	}
	if moves || c.Event == catalog.OnInsert {
		c.Route = c.route(c.Relation)
		if text := c.names.Catalog.Edit().PartitionConstraint(c.Relation); text != "" {
			c.Within = c.compute(nil, c.overNew(text))
		}
	}
}

// mayMove tells whether an UPDATE may change the key of a partitioned table.
func (c *changing) mayMove(family []*catalog.Relation, sets func(*catalog.Column) bool) bool {
	return c.Relation.Key != nil && (c.Relation.Bound != nil || slices.ContainsFunc(family, func(table *catalog.Relation) bool {
		if table.Key == nil {
			return slices.ContainsFunc(table.Triggers, func(t *catalog.Trigger) bool { return t.Type.Has(catalog.Before) })
		}
		return slices.ContainsFunc(table.Key.Columns, func(key catalog.KeyColumn) bool {
			return key.Num == 0 || sets(c.Relation.Column(table.ColumnByNum(key.Num).Name))
		})
	}))
}

// overNew analyzes an expression of the catalog over the new row.
func (c *changing) overNew(text string) tree.Expr {
	s := &analyze.Scope{}
	own := c.analyzer.RelationEntry(s, c.Relation)
	s.Items = []analyze.Item{analyze.ItemOf(own)}
	return tree.Given(c.analyzer.CatalogExpr(s, text), own, func(i int) tree.Expr {
		return c.analyzer.WithCollation(c.newColumn(i), c.Columns[i].Collation)
	})
}

func (c *changing) route(table *catalog.Relation) *Route {
	r := &Route{Table: table, path: c.names.Options.SearchPath}
	if c.names.Options.Families != nil && table != c.Relation && table.Bound.Default {
		if text := c.names.Catalog.Edit().PartitionConstraint(table); text != "" {
			r.Within = c.compute(nil, c.overNew(text))
		}
	}
	if table.Key == nil {
		return r
	}
	var key []tree.Expr
	for i, text := range table.KeyTexts() {
		key = append(key, c.overNew(text))
		r.types = append(r.types, key[i].Type())
	}
	r.Key = c.compute(nil, append(key, c.analyzer.HashedKey(table.Key, key)...)...)
	partitions := c.names.Children(table.OID)
	r.search = catalog.NewPartitionSearch(partitions)
	for _, partition := range partitions {
		r.Below = append(r.Below, c.route(partition))
	}
	return r
}

func (c *changing) member(table *catalog.Relation, gives func(*catalog.Column) bool, moves bool) *Member {
	c.names.Common.Check()
	own := c.stored(table, c.Event, func(column *catalog.Column) bool {
		same := c.Relation.Column(column.Name)
		return same != nil && gives(same)
	})
	m := &Member{RowChange: own.RowChange}
	for _, column := range c.Columns {
		m.Places = append(m.Places, own.at(table.Column(column.Name).Num))
	}
	if moves {
		all := func(*catalog.Column) bool { return true }
		m.Leave, m.Arrive = c.stored(table, catalog.OnDelete, all).RowChange, c.stored(table, catalog.OnInsert, all).RowChange
		m.Pinned = c.pinned(table)
	}
	s := &analyze.Scope{}
	own.target = c.analyzer.RelationEntry(s, table)
	q := &tree.Query{Level: &s.Level, From: []tree.FromItem{&tree.FromEntry{Entry: own.target}}}
	if c.ignores != nil {
		own.Conflict = own.conflict(&tree.Conflict{Arbiter: c.below(table, c.ignores.Arbiter)})
	}
	if len(own.Columns) > len(c.Columns) {
		q.Where = tree.Compare(tree.RowIDOf(own.target), "=", inSlot(SlotPlace, &catalog.Column{Type: types.Int8OID}))
		own.find("columns", q, func(i int) bool { return !slices.Contains(m.Places, i) })
	}
	return m
}

// pinned is Member.Pinned. A foreign key to a table between a partition and the statement's table would take a move for a deletion.
func (c *changing) pinned(table *catalog.Relation) error {
	cat := c.names.Catalog
	for above := cat.RelationByOID(table.Parents[0]); above.OID != c.Relation.OID; above = cat.RelationByOID(above.Parents[0]) {
		if slices.ContainsFunc(cat.ReferencingForeignKeys(above.OID), func(ref catalog.ForeignKeyRef) bool { return !ref.Constraint.NotEnforced }) {
			return pgerr.New(pgerr.FeatureNotSupported, "cannot move tuple across partitions when a non-root ancestor of the source partition is directly referenced in a foreign key").
				WithDetail("A foreign key points to ancestor \"%s\" but not the root ancestor \"%s\".", above.Name, c.Relation.Name).
				WithHint("Consider defining the foreign key on table \"%s\".", c.Relation.Name)
		}
	}
	return nil
}

// below returns the index of a partition that is attached to one of the statement's table; 0 stays.
func (c *changing) below(table *catalog.Relation, index uint32) uint32 {
	if index == 0 || table == c.Relation {
		return index
	}
	return table.IndexBelow(c.below(c.names.Catalog.RelationByOID(table.Parents[0]), index)).OID
}

// stored plans what a descendant does with a row.
func (c *changing) stored(table *catalog.Relation, event catalog.TriggerType, gives func(*catalog.Column) bool) *changing {
	m := c.begin(table, event)
	m.upserts, m.routed = c.upserts, true
	for _, index := range c.Arbiters {
		m.Arbiters = append(m.Arbiters, c.below(table, index))
	}
	m.triggers(gives)
	m.Triggers = slices.DeleteFunc(m.Triggers, func(t RowTrigger) bool { return !t.Type.Has(catalog.ForEachRow) })
	if event != catalog.OnDelete {
		m.testGiven(gives)
		m.generate()
	}
	if c.Relation.Key != nil {
		m.above = c.names.Catalog.ReferringTo(c.Relation)
	}
	m.writes(gives)
	// Other partitions may come and go, but not where a foreign key goes over all.
	if m.Exclusions == nil && !slices.ContainsFunc(m.Keys, func(k Reference) bool { return k.Asserted }) {
		part := c.st.Modify.Parts[m.Write]
		part.relyOn(table)
		for _, parent := range part.Parents {
			part.relyOn(c.names.Catalog.RelationByOID(parent))
		}
	}
	return m
}
