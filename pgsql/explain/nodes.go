// Package explain shows SQLite's plans (https://sqlite.org/eqp.html) in the words and formats of PostgreSQL's EXPLAIN.
package explain

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/tree"
)

// Row is one of EXPLAIN QUERY PLAN.
type Row struct {
	ID, Parent int64
	Detail     string
}

// Node is a step of a plan.
type Node struct {
	Type, Index, Relation, Alias string
	Details                      Fields
	Plans                        []*Node
}

// Names are the user's for what SQLite calls tables, indexes and entries.
type Names map[string]named

type named struct {
	name  string
	table *catalog.Relation
}

// NamesOf collects those of a statement.
func NamesOf(relations []*catalog.Relation, entries []*tree.Entry) Names {
	n := Names{}
	for _, r := range relations {
		n[r.Physical] = named{r.Name, r}
		for _, i := range r.Indexes {
			n[catalog.IndexPhysical(i.OID)] = named{i.Name, r}
		}
	}
	for _, r := range entries {
		n["r"+strconv.Itoa(r.ID)] = named{r.Alias, r.Relation}
	}
	return n
}

// Tree makes the plan of rows.
func (n Names) Tree(rows []Row) *Node {
	b := builder{n, map[int64][]Row{}}
	for _, r := range rows {
		b.below[r.Parent] = append(b.below[r.Parent], r)
	}
	return b.query(0)
}

type builder struct {
	names Names
	below map[int64][]Row
}

// query puts together what SQLite lists side by side: loops from the outermost, subqueries and sorts.
func (b builder) query(id int64) (top *Node) {
	var beside []*Node
	for _, r := range b.below[id] {
		switch verb, rest, _ := strings.Cut(r.Detail, " "); verb {
		case "SCAN", "SEARCH":
			top = loop(top, b.scan(rest), rest)
		case "MULTI-INDEX":
			top = loop(top, b.arms("BitmapOr", r), rest)
		case "COMPOUND", "MERGE":
			top = loop(top, b.arms("Append", r), rest)
		case "USE":
			top = &Node{Type: "Sort", Details: Fields{{"For", strings.TrimPrefix(rest, "TEMP B-TREE FOR ")}}, Plans: []*Node{orResult(top)}}
		case "BLOOM", "CREATE", "REUSE", "USING": // refinements of the steps around
		default:
			kind := map[string]string{"CORRELATED": "SubPlan", "SCALAR": "InitPlan", "LIST": "InitPlan", "MATERIALIZE": "Materialize", "RECURSIVE": "Recursive Union"}[verb]
			beside = append(beside, &Node{Type: cmp.Or(kind, "Subquery"), Alias: b.names[rest].name, Plans: []*Node{b.query(r.ID)}})
		}
	}
	top = orResult(top)
	top.Plans = append(top.Plans, beside...)
	return top
}

func orResult(n *Node) *Node { return cmp.Or(n, &Node{Type: "Result"}) }

func loop(outer, inner *Node, detail string) *Node {
	if outer == nil {
		return inner
	}
	join := &Node{Type: "Nested Loop", Plans: []*Node{outer, inner}}
	if strings.HasSuffix(detail, "LEFT-JOIN") {
		join.Details = Fields{{"Join Type", "Left"}}
	} else if strings.Contains(detail, " EXISTS") {
		join.Details = Fields{{"Join Type", "Semi"}}
	}
	return join
}

func (b builder) arms(kind string, of Row) *Node {
	n := &Node{Type: kind}
	for _, r := range b.below[of.ID] {
		if command := setCommand.FindString(of.Detail + r.Detail); command != "" {
			n.Type, n.Details = "SetOp", Fields{{"Command", command}}
		}
		n.Plans = append(n.Plans, b.query(r.ID))
	}
	return n
}

var (
	setCommand = regexp.MustCompile(`EXCEPT|INTERSECT`)
	access     = regexp.MustCompile(`USING ([A-Z ]*[A-Z]) ?(\w*) ?(\(.*\))?`)
	word       = regexp.MustCompile(`\w+|[<>=]+`)
)

func (b builder) scan(detail string) *Node {
	physical, _, _ := strings.Cut(detail, " ")
	of := b.names[physical]
	n := &Node{Type: "Subquery Scan", Alias: of.name}
	switch {
	case physical == "CONSTANT":
		n.Type = "Result"
	case strings.Contains(detail, "VIRTUAL TABLE"):
		n.Type = "Function Scan"
	case strings.Contains(detail, "VALUES"), strings.Contains(detail, "CONSTANT ROWS"):
		n.Type = "Values Scan"
	case of.table != nil && of.table.Key == nil:
		n.Type, n.Relation = "Seq Scan", of.table.Name
	}
	m := access.FindStringSubmatch(detail)
	if m == nil {
		return n
	}
	switch n.Type, n.Index = "Index Scan", cmp.Or(b.names[m[2]].name, m[2]); {
	case strings.HasPrefix(m[1], "AUTOMATIC"):
		n.Type = "Transient Index Scan"
	case m[1] == "COVERING INDEX":
		n.Type = "Index Only Scan"
	case m[2] == "" && of.table != nil && of.table.RowIDPrimaryKey() != nil:
		n.Index = of.table.PrimaryKey().Name
	}
	if m[3] != "" {
		n.Details = Fields{{"Index Cond", word.ReplaceAllStringFunc(m[3], of.spell)}}
	}
	return n
}

// spell gives a word of a condition as the user would write it.
func (of named) spell(word string) string {
	if strings.ContainsAny(word, "<>=") {
		return " " + word + " "
	}
	table := cmp.Or(of.table, &catalog.Relation{})
	if word == "rowid" {
		word = cmp.Or(table.RowID, word)
	}
	if at := slices.IndexFunc(table.Columns, func(c *catalog.Column) bool { return c.Physical == word }); at >= 0 {
		return table.Columns[at].Name
	}
	return word
}
