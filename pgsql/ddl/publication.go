package ddl

import (
	"reflect"
	"slices"
	"strings"

	"polyreme/pgsql/analyze"
	"polyreme/pgsql/analyze/lookup"
	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
	"polyreme/pgwire/pgerr"
)

// publishing is a statement about a publication.
type publishing struct {
	*Planner
	s   *ast.PublicationStmt
	x   *catalog.Entity
	def *catalog.Publication
}

// Publication plans CREATE and ALTER PUBLICATION.
func (d *Planner) Publication(s *ast.PublicationStmt) *Change {
	p := publishing{Planner: d, s: s}
	if s.Verb == "CREATE" {
		p.create()
		return d.Finish()
	}
	p.x = d.Edit.Entity(d.ownEntity(ast.ObjectPublication, []string{s.Name}, nil).OID)
	p.def = new(*p.x.Definition.(*catalog.Publication))
	if p.x.Definition = p.def; s.Options != nil {
		p.readOptions()
		p.checkRoots()
	} else {
		p.alterMembers()
	}
	return d.Finish()
}

func (p publishing) onlySuperuser(asked bool, what string) {
	if asked && !p.names.Role().Superuser {
		p.failf(-1, pgerr.InsufficientPrivilege, "must be superuser to %s", what)
	}
}

func (p publishing) create() {
	p.names.Require(acl.Create, catalog.PgDatabaseOID, p.names.Catalog.Current().OID)
	p.onlySuperuser(p.s.AllTables, "create FOR ALL TABLES publication")
	p.def = &catalog.Publication{AllTables: p.s.AllTables, Insert: true, Update: true, Delete: true, Truncate: true}
	p.x = p.Edit.NewEntity(catalog.Entity{Class: catalog.PgPublicationOID, Name: p.s.Name, Owner: p.names.Role().OID, Definition: p.def})
	p.checkEntityName(p.x)
	p.readOptions()
	schemas := p.schemas()
	p.onlySuperuser(schemas != nil, "create FOR TABLES IN SCHEMA publication")
	for _, m := range slices.Concat(p.tables(schemas != nil), schemas) {
		p.add(m)
	}
}

func (p publishing) readOptions() {
	for i := range p.s.Options {
		switch o := &p.s.Options[i]; {
		case slices.ContainsFunc(p.s.Options[:i], func(before ast.DefElem) bool { return before.Name == o.Name }):
			p.failf(o.Pos(), pgerr.SyntaxError, "conflicting or redundant options")
		case o.Name == "publish_via_partition_root":
			p.def.ViaRoot = p.optionFlag(o)
		case o.Name == "publish_generated_columns":
			p.def.Generated = p.generatedOption(o)
		case o.Name != "publish":
			p.failf(-1, pgerr.SyntaxError, "unrecognized publication parameter: \"%s\"", o.Name)
		default:
			def := catalog.Publication{AllTables: p.def.AllTables, ViaRoot: p.def.ViaRoot, Generated: p.def.Generated}
			for _, action := range catalog.SplitNames(p.optionText(o)) {
				flag := map[string]*bool{"insert": &def.Insert, "update": &def.Update, "delete": &def.Delete, "truncate": &def.Truncate}[action]
				if flag == nil {
					p.failf(-1, pgerr.SyntaxError, "unrecognized value for publication option \"publish\": \"%s\"", action)
				}
				*flag = true
			}
			*p.def = def
		}
	}
}

// generatedOption reads publish_generated_columns.
func (p publishing) generatedOption(o *ast.DefElem) bool {
	value := ""
	if o.Arg != nil {
		value = p.optionText(o)
	}
	stored := strings.EqualFold(value, "stored")
	if stored {
		p.names.NeedLevel(level.PublishedGenerated, -1, "publishing generated columns is", "Have the subscriber compute them.")
	} else if !strings.EqualFold(value, "none") {
		p.fail(-1, pgerr.New(pgerr.SyntaxError, "invalid value for publication parameter \"%s\": \"%s\"", o.Name, value).WithDetail("Valid values are \"none\" and \"stored\"."))
	}
	return stored
}

// checkRoots refuses filters and columns of partitioned tables where only those of partitions count.
func (p publishing) checkRoots() {
	for _, x := range p.names.Catalog.Published(p.x.OID) {
		m, what := x.Published(), "WHERE clause"
		if m.Where == "" {
			what = "column list"
		}
		if r := p.names.Catalog.RelationByOID(m.Member); !p.def.ViaRoot && (m.Where != "" || m.Columns != nil) && r.Key != nil {
			p.fail(-1, pgerr.New(pgerr.InvalidParameterValue, "cannot set parameter \"publish_via_partition_root\" to false for publication \"%s\"", p.x.Name).
				WithDetail("The publication contains a %s for partitioned table \"%s\", which is not allowed when \"publish_via_partition_root\" is false.", what, r.Name))
		}
	}
}

func (p publishing) alterMembers() {
	schemas, had := p.schemas(), p.names.Catalog.Published(p.x.OID)
	p.onlySuperuser(schemas != nil && p.s.Verb != "DROP", "add or set schemas")
	if what := map[bool]string{true: "Schemas", false: "Tables"}[schemas != nil]; p.def.AllTables {
		p.fail(-1, pgerr.New(pgerr.ObjectNotInPrerequisiteState, "publication \"%s\" is defined as FOR ALL TABLES", p.x.Name).
			WithDetail("%s cannot be added to or dropped from FOR ALL TABLES publications.", what))
	}
	hasSchemas := p.s.Verb == "ADD" && slices.ContainsFunc(had, func(x *catalog.Entity) bool { return x.Class == catalog.PgPublicationNamespaceOID })
	members := slices.Concat(p.tables(schemas != nil || hasSchemas), schemas)
	for _, old := range had {
		if p.s.Verb == "ADD" && schemas != nil && old.Published().Columns != nil {
			p.fail(-1, pgerr.New(pgerr.InvalidParameterValue, "cannot add schema to publication \"%s\"", p.x.Name).
				WithDetail("Schemas cannot be added if any tables that specify a column list are already part of the publication."))
		} else if p.s.Verb == "SET" && !slices.ContainsFunc(members, func(m catalog.Entity) bool { return m.Name == old.Name }) {
			p.Edit.DropEntity(old)
		}
	}
	for _, m := range members {
		word, name := p.memberName(&m)
		switch old := p.names.Catalog.Rival(&m); {
		case old == nil && p.s.Verb == "DROP" && word == "schema":
			p.failf(-1, pgerr.UndefinedObject, "tables from schema \"%s\" are not part of the publication", name)
		case old == nil && p.s.Verb == "DROP":
			p.failf(-1, pgerr.UndefinedObject, "relation \"%s\" is not part of the publication", name)
		case old == nil:
			p.add(m)
		case p.s.Verb == "ADD":
			p.failf(-1, pgerr.DuplicateObject, "%s \"%s\" is already member of publication \"%s\"", word, name, p.x.Name)
		case p.s.Verb == "DROP":
			p.Edit.DropEntity(old)
		case !reflect.DeepEqual(old.Definition, m.Definition):
			p.Edit.DropEntity(old)
			p.add(m)
		}
	}
}

func (p publishing) memberName(m *catalog.Entity) (word, name string) {
	if m.Class == catalog.PgPublicationNamespaceOID {
		return "schema", p.names.Catalog.SchemaByOID(m.Published().Member).Name
	}
	return "relation", p.names.Catalog.RelationByOID(m.Published().Member).Name
}

func (p publishing) member(class, oid uint32) catalog.Entity {
	return catalog.Entity{Class: class, Name: catalog.PairName(p.x.OID, oid), Definition: &catalog.Published{Publication: p.x.OID, Member: oid}}
}

// add adds a table or a schema, if it can be published.
func (p publishing) add(m catalog.Entity) {
	word, name := p.memberName(&m)
	refusal := pgerr.New(pgerr.InvalidParameterValue, "cannot add %s \"%s\" to publication", word, name)
	notFor := func(what string) { p.fail(-1, refusal.WithDetail("This operation is not supported for %s.", what)) }
	switch r := p.names.Catalog.RelationByOID(m.Published().Member); {
	case word == "schema" && lookup.IsTemporaryName(name):
		p.fail(-1, refusal.WithDetail("Temporary schemas cannot be replicated."))
	case word == "schema" && strings.HasPrefix(name, "pg_"):
		notFor("system schemas")
	case word == "schema":
	case !p.names.Catalog.ActsAs(p.names.Role().OID, r.Owner):
		p.failf(-1, pgerr.InsufficientPrivilege, "must be owner of %s %s", r.Word(), name)
	case r.Word() != "table":
		p.fail(-1, r.NotFor(refusal.Code, "%s", refusal.Message))
	case r.System:
		notFor("system tables")
	case !r.Publishable():
		notFor(map[byte]string{'t': "temporary", 'u': "unlogged"}[r.Persistence] + " tables")
	}
	p.Edit.NewEntity(m)
}

// schemas returns those of the statement, each once.
func (p publishing) schemas() (list []catalog.Entity) {
	for _, name := range p.s.Schemas {
		if name == "" {
			current := p.names.Catalog.CreationSchema(p.names.Options.NamedPath)
			if current == nil {
				p.failf(-1, pgerr.InvalidSchemaName, "no schema has been selected for CURRENT_SCHEMA")
			}
			name = current.Name
		}
		m := p.member(catalog.PgPublicationNamespaceOID, p.schemaNamed(name).OID)
		if !slices.ContainsFunc(list, func(other catalog.Entity) bool { return other.Name == m.Name }) {
			list = append(list, m)
		}
	}
	return list
}

// tables returns those of the statement with those that inherit from them, each once. (OpenTableList)
func (p publishing) tables(withSchemas bool) (list []catalog.Entity) {
	named := map[uint32]*ast.PublishedTable{}
	for i := range p.s.Tables {
		t := &p.s.Tables[i]
		family := p.names.Catalog.Family(p.names.NamedRelation(t.Rel))
		if t.Rel.Only || family[0].Key != nil {
			family = family[:1]
		}
		for _, r := range family {
			switch before := named[r.OID]; {
			case before == nil:
				named[r.OID], list = t, append(list, p.table(r, t, withSchemas))
			case t.Where != nil || before.Where != nil:
				p.failf(-1, pgerr.DuplicateObject, "conflicting or redundant WHERE clauses for table \"%s\"", r.Name)
			case t.Columns != nil || before.Columns != nil:
				p.failf(-1, pgerr.DuplicateObject, "conflicting or redundant column lists for table \"%s\"", r.Name)
			}
		}
	}
	return list
}

func (p publishing) table(r *catalog.Relation, t *ast.PublishedTable, withSchemas bool) catalog.Entity {
	m, byPartitions := p.member(catalog.PgPublicationRelOID, r.OID), r.Key != nil && !p.def.ViaRoot
	if t.Where != nil && p.s.Verb == "DROP" {
		p.failf(-1, pgerr.SyntaxError, "cannot use a WHERE clause when removing a table from a publication")
	} else if t.Where != nil {
		if byPartitions {
			p.fail(-1, pgerr.New(pgerr.InvalidParameterValue, "cannot use publication WHERE clause for relation \"%s\"", r.Name).
				WithDetail("WHERE clause cannot be used for a partitioned table when publish_via_partition_root is false."))
		}
		m.Published().Where = p.rowFilter(r, t.Where)
	}
	refusal := pgerr.New(pgerr.InvalidParameterValue, "cannot use column list for relation \"%s.%s\" in publication \"%s\"", r.SchemaName, r.Name, p.x.Name)
	switch {
	case t.Columns == nil:
	case p.s.Verb == "DROP":
		p.failf(-1, pgerr.SyntaxError, "column list must not be specified in ALTER PUBLICATION ... DROP")
	case withSchemas:
		p.fail(-1, refusal.WithDetail("Column lists cannot be specified in publications containing FOR TABLES IN SCHEMA elements."))
	case byPartitions:
		p.fail(-1, refusal.WithDetail("Column lists cannot be specified for partitioned tables when publish_via_partition_root is false."))
	}
	m.Published().Columns = p.publishedColumns(r, t.Columns)
	return m
}

func (d *Planner) publishedColumns(r *catalog.Relation, names []string) (nums []int16) {
	for _, name := range names {
		if analyze.IsSystemColumn(name) {
			d.failf(-1, pgerr.InvalidColumnReference, "cannot use system column \"%s\" in publication column list", name)
		}
		c := d.column(r, name)
		if c.Generated == catalog.Virtual {
			d.failf(-1, pgerr.InvalidColumnReference, "cannot use virtual generated column \"%s\" in publication column list", name)
		} else if c.Generated != 0 && !d.names.Catalog.Level.Has(level.PublishedGenerated) {
			d.failf(-1, pgerr.InvalidColumnReference, "cannot use generated column \"%s\" in publication column list", name)
		} else if slices.Contains(nums, c.Num) {
			d.failf(-1, pgerr.DuplicateObject, "duplicate column \"%s\" in publication column list", name)
		}
		nums = append(nums, c.Num)
	}
	slices.Sort(nums)
	return nums
}

// rowFilter returns the text of a condition, which may use nothing that users have declared. (check_simple_rowfilter_expr)
func (d *Planner) rowFilter(r *catalog.Relation, where ast.Expr) string {
	defer d.names.Tentatively()()
	x := d.analyzer.CoerceBool(d.analyzer.ExprIn(d.analyzer.RelationScope(r), where, analyze.InPublication), "PUBLICATION WHERE")
	tree.Walk(x, func(x tree.Expr) bool {
		why := ""
		switch x := x.(type) {
		case *tree.SubLink:
			why = "Only columns, constants, built-in operators, built-in data types, built-in collations, and immutable built-in functions are allowed."
		case *tree.Var:
			if c := r.ColumnByNum(x.Entry.Columns[x.Col].Num); c == nil {
				why = "System columns are not allowed."
			} else if c.Domain != 0 {
				why = "User-defined types are not allowed."
			}
		case *tree.Collate:
			if x.Collation >= catalog.FirstUserOID {
				why = "User-defined collations are not allowed."
			}
		case *tree.Call:
			if x.Operator != nil {
				why = "User-defined operators are not allowed."
			} else if uint32(x.Fn.OID) >= catalog.FirstUserOID || x.Fn.Volatility != 'i' {
				why = "User-defined or built-in mutable functions are not allowed."
			}
		}
		if why == "" && uint32(x.Type()) >= catalog.FirstUserOID {
			why = "User-defined types are not allowed."
		}
		if why != "" {
			d.fail(x.Position(), pgerr.New(pgerr.FeatureNotSupported, "invalid publication WHERE expression").WithDetail("%s", why))
		}
		return true
	})
	return d.deparse(x)
}
