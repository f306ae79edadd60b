package deparse

import (
	"cmp"
	"slices"
	"strconv"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/tree"
)

// Names in FROM
//
// Tables and columns may have been renamed, added or dropped since a query was written, so that its names now collide, or a USING
// no longer finds one name on both sides. Such tables and columns get aliases, by the rules of ruleutils.c (set_rtable_names,
// set_deparse_for_query). The tree says what the query means; Printer.Cat, which may be newer, says what things are called.

// column is a column of an item of FROM.
type column struct {
	name    string    // in the text being written
	own     string    // that it has without an alias; "" for that of sides[0]
	wanted  string    // the alias that the user has given it, or ""
	known   string    // to the analysis; "" where it has been added since
	dropped bool      // since the analysis
	sides   []*column // of a join: what it stands for; two where USING merges them
}

// itemNames are the names of a table or a join.
type itemNames struct {
	alias   string    // "" for a join without one
	columns []*column // in today's order
	known   []*column // in that of the analysis
	using   []string  // of the joins above it, which its other columns may not be called
	differ  bool      // from their own names, so that the text has to list them
}

// naming gives names to the items of one query.
type naming struct {
	*Printer
	tables []string // that it has taken
	unique bool     // a merged column is named without a table, so no other column may have its name
	merged []string // then the names of all merged columns
}

// nameTables gives the tables of the query names that no table around it has, and names their columns. The names are taken until
// release is called.
func (p *deparser) nameTables(q *tree.Query) (release func()) {
	n := &naming{Printer: p.query}
	for _, item := range q.From {
		n.collect(item)
	}
	for _, item := range q.From {
		n.nameMerged(item, nil)
	}
	for _, item := range q.From {
		n.nameColumns(item)
	}
	if q.Sets != nil {
		p.query.calls[q.Sets] = q
	}
	return func() {
		for _, name := range n.tables {
			delete(n.taken, name)
		}
	}
}

// unused returns the name, with a number if it is taken.
func unused(name string, taken func(string) bool) string {
	free := name
	for i := 1; taken(free); i++ {
		free = name + "_" + strconv.Itoa(i)
	}
	return free
}

func (n *naming) take(name string) string {
	name = unused(name, func(s string) bool { return n.taken[s] })
	n.taken[name], n.tables = true, append(n.tables, name)
	return name
}

// relation returns today's table or view of an entry, nil for other entries.
func (p *Printer) relation(r *tree.Entry) *catalog.Relation {
	if r.View == nil && r.Kind != tree.RelationEntry {
		return nil
	}
	was := cmp.Or(r.View, r.Relation)
	return cmp.Or(p.Cat.RelationByOID(was.OID), was)
}

func (p *Printer) namesOf(item tree.FromItem) *itemNames {
	if leaf, ok := item.(*tree.FromEntry); ok {
		return p.names[leaf.Entry]
	}
	return p.joinNames[item.(*tree.Join)]
}

// collect names an item and those in it, and lists their columns.
func (n *naming) collect(item tree.FromItem) {
	switch f := item.(type) {
	case *tree.FromEntry:
		n.collectEntry(f.Entry)
	case *tree.Join:
		n.collect(f.Left)
		n.collect(f.Right)
		n.collectJoin(f)
	default:
		panic(unprintable{})
	}
}

func (n *naming) collectEntry(r *tree.Entry) {
	it, rel := &itemNames{alias: r.Alias}, n.relation(r)
	for i, c := range r.Columns {
		if c.Hidden {
			break
		}
		if c.Spread && r.Kind != tree.FunctionEntry {
			panic(unprintable{})
		} else if c.Spread || c.Called != nil {
			for _, name := range c.Called {
				it.known = append(it.known, &column{own: name, known: name})
			}
			continue
		}
		k := &column{own: c.Name, known: c.Name, dropped: rel != nil}
		if i < r.Renames {
			k.wanted = c.Name
		}
		it.known = append(it.known, k)
	}
	if it.columns, it.differ = it.known, r.Renames > 0 || r.Kind == tree.FunctionEntry; rel != nil && rel.Kind != catalog.KindSequence {
		it.columns, it.differ = nil, false
		for _, c := range rel.LiveColumns() {
			k := &column{}
			if at := slices.IndexFunc(r.Columns[:len(it.known)], func(was tree.Column) bool { return was.Num == c.Num }); at >= 0 {
				k = it.known[at]
			}
			k.own, k.dropped, it.columns = c.Name, false, append(it.columns, k)
		}
	} else {
		for _, k := range it.known {
			k.dropped = false
		}
	}
	if rel != nil && !r.Aliased {
		it.alias = rel.Name
	}
	it.alias, n.names[r] = n.take(it.alias), it
}

// place returns which of the known columns of its item x is, if it is one: a function in FROM shows the fields of its rows.
func place(x tree.Expr) (r *tree.Entry, at int, ok bool) {
	f, field := x.(*tree.FieldSelect)
	if field {
		x, at = f.X, f.Field
	}
	v, ok := x.(*tree.Var)
	if !ok || v.Entry.Columns[v.Col].Spread != field || v.Entry.Columns[v.Col].Hidden {
		return nil, 0, false
	}
	for _, c := range v.Entry.Columns[:v.Col] {
		if at++; c.Spread {
			at += len(c.Called) - 1
		}
	}
	return v.Entry, at, true
}

func (n *naming) collectJoin(j *tree.Join) {
	it, sides := &itemNames{}, []*itemNames{n.namesOf(j.Left), n.namesOf(j.Right)}
	above := map[*column]*column{}
	for i, name := range j.Using {
		k := &column{known: name}
		for _, side := range sides {
			at := slices.IndexFunc(side.known, func(c *column) bool { return c.known == name })
			if at < 0 {
				panic(unprintable{})
			}
			k.sides, above[side.known[at]] = append(k.sides, side.known[at]), k
		}
		it.known, it.columns = append(it.known, k), append(it.columns, k)
		n.unique = n.unique || j.Alias == nil && computed(j.Columns[i].X)
	}
	for _, side := range sides {
		for _, c := range side.known {
			if above[c] == nil {
				above[c] = &column{known: c.known, dropped: c.dropped, sides: []*column{c}}
				it.known = append(it.known, above[c])
			}
		}
		for _, c := range side.columns {
			if k := cmp.Or(above[c], &column{sides: []*column{c}}); len(k.sides) == 1 {
				it.columns = append(it.columns, k)
			}
		}
	}
	if j.Alias != nil {
		if len(it.known) != len(j.Columns) {
			panic(unprintable{})
		}
		for i, name := range j.Alias.Columns {
			it.known[i].wanted, it.known[i].known = name, name
		}
		it.alias = n.take(j.Alias.Name)
	}
	n.joins, n.joinNames[j] = append([]*tree.Join{j}, n.joins...), it
}

// computed tells whether a column that USING merges is more than that of one side.
func computed(x tree.Expr) bool {
	switch x.(type) {
	case *tree.Cast, *tree.Choice:
		return true
	}
	return false
}

// free returns a name for a column of the item that none of its others has, nor a merged one that it would be taken for.
func (n *naming) free(it *itemNames, name string) string {
	return unused(name, func(s string) bool {
		return slices.Contains(n.merged, s) || slices.Contains(it.using, s) || slices.ContainsFunc(it.columns, func(c *column) bool { return c.name == s })
	})
}

// nameMerged chooses the names in USING from the top down, and imposes them on the sides. (set_using_names)
func (n *naming) nameMerged(item tree.FromItem, using []string) {
	it := n.namesOf(item)
	it.using = using
	j, ok := item.(*tree.Join)
	if !ok {
		return
	}
	for i, c := range it.known {
		if i < len(j.Using) {
			if c.name == "" {
				if c.name = n.free(it, cmp.Or(c.wanted, j.Using[i])); n.unique {
					n.merged = append(n.merged, c.name)
				}
			}
			using = append(slices.Clip(using), c.name)
		}
		if i < len(j.Using) || j.Alias == nil {
			for _, side := range c.sides {
				side.name = c.name
			}
		}
	}
	n.nameMerged(j.Left, using)
	n.nameMerged(j.Right, using)
}

// nameColumns names the other columns from the bottom up. Those that the query knows choose first.
func (n *naming) nameColumns(item tree.FromItem) {
	if j, ok := item.(*tree.Join); ok {
		n.nameColumns(j.Left)
		n.nameColumns(j.Right)
	}
	it := n.namesOf(item)
	for _, c := range slices.Concat(it.known, it.columns) {
		if c.sides != nil {
			c.own = c.sides[0].name
		}
		switch {
		case c.dropped:
			continue
		case it.alias == "" && c.sides != nil:
			c.name = c.own
		case c.name == "":
			c.name = n.free(it, cmp.Or(c.wanted, c.own))
		}
		it.differ = it.differ || c.name != c.own
	}
}
