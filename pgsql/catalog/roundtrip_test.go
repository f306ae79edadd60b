package catalog

import (
	"fmt"
	"maps"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

func (db *testDatabase) load() *Catalog {
	db.t.Helper()
	c, err := Load(db.query)
	if err != nil {
		db.t.Fatal(err)
	}
	return c
}

// apply runs an edit and checks that the file then loads as the edit's catalog, all of
// it and from what the edit began with.
func (db *testDatabase) apply(e *Edit) *Catalog {
	db.t.Helper()
	want := e.Catalog()
	db.run(e.Operations())
	if diff := diffCatalogs(want, db.load()); diff != "" {
		db.t.Errorf("loaded catalog differs (-edit +loaded):\n%s", diff)
	}
	next, err := e.Base().Next(db.query)
	if err != nil {
		db.t.Fatal(err)
	}
	if diff := diffCatalogs(want, next); diff != "" {
		db.t.Errorf("next catalog differs (-edit +next):\n%s", diff)
	}
	return want
}

// flat is a Catalog without its layers.
type flat struct {
	Version                                uint64
	NextOID                                uint32
	Schemas                                map[uint32]*Schema
	Relations                              map[uint32]*Relation
	Types                                  map[types.OID]*Type
	Functions                              map[uint32]*Function
	FunctionNames                          map[string]int
	Extensions                             map[uint32]*Extension
	Comments                               map[uint32][]comment
	RelationNames                          map[string]uint32
	ConstraintHome                         map[uint32]uint32
	ConstraintUses                         map[string]int
	Referencing, ViewsOver, OwnedSequences map[uint32][]uint32
}

func flatten(c *Catalog) flat {
	f := flat{
		c.Version, c.NextOID, c.schemas, maps.Collect(c.relations.all()), maps.Collect(c.types.all()),
		maps.Collect(c.functions.all()),
		map[string]int{},
		c.extensions,
		maps.Collect(c.comments.all()),
		map[string]uint32{},
		maps.Collect(c.constraintHome.all()),
		map[string]int{},
		maps.Collect(c.referencing.all()), maps.Collect(c.viewsOver.all()), maps.Collect(c.ownedSequences.all()),
	}
	for name, r := range c.relationNames.all() {
		f.RelationNames[fmt.Sprint(name)] = r.OID
	}
	for name, list := range c.functionNames.all() {
		f.FunctionNames[fmt.Sprint(name)] = len(list)
	}
	for name, n := range c.constraintUses.all() {
		f.ConstraintUses[fmt.Sprint(name)] = n
	}
	return f
}

func diffCatalogs(a, b *Catalog) string {
	shared := cmp.FilterValues(func(x, y *Relation) bool { return x == y }, cmp.Ignore()) // All catalogs share the system's many relations.
	return cmp.Diff(flatten(a), flatten(b), shared, cmpopts.EquateEmpty(), cmp.AllowUnexported(comment{}, Extension{}, alteredFunction{}), cmpopts.IgnoreUnexported(builtin.Function{}))
}

// addTable creates a table the way CREATE TABLE does: two columns, a primary
// key, a check, a default and a foreign key to itself.
func addTable(e *Edit, schema *Schema, name string) *Relation {
	r := e.NewTable(schema, name, BootstrapUserOID)
	id := e.NewColumn(r, "id", types.Int4OID, -1)
	id.NotNull = true
	v := e.NewColumn(r, "v", types.VarcharOID, 14)
	e.SetDefault(v, "'x'::character varying")
	e.NewColumn(r, "parent", types.Int4OID, -1)
	pk := e.NewConstraint(r, &Constraint{Name: name + "_pkey", Kind: PrimaryKey, Columns: []int16{1}, Validated: true})
	index := e.NewIndex(r, &Index{
		Name: name + "_pkey", Columns: []IndexColumn{{Num: 1}}, Unique: true, Primary: true, Constraint: pk.OID,
	})
	pk.Index = index.OID
	e.NewConstraint(r, &Constraint{Name: name + "_v_check", Kind: Check, Columns: []int16{2}, Expr: "((v)::text <> ''::text)", Validated: true})
	e.NewConstraint(r, &Constraint{
		Name: name + "_parent_fkey", Kind: ForeignKey, Columns: []int16{3}, RefRelation: r.OID, RefColumns: []int16{1},
		Index: index.OID, OnDelete: 'c', OnUpdate: 'a', Match: 's', Validated: true,
	})
	e.NewIndex(r, &Index{Name: name + "_lower_idx", Columns: []IndexColumn{
		{Expr: "lower((v)::text)", Name: "lower", Type: types.TextOID}, {Num: 3, Desc: true, NullsFirst: true},
	}, Where: "(id > 0)"})
	return r
}

func TestEmptyLoads(t *testing.T) {
	db := newTestDatabase(t)
	if diff := diffCatalogs(Empty(), db.load()); diff != "" {
		t.Errorf("catalog after genesis differs (-Empty +loaded):\n%s", diff)
	}
}

func TestRoundTrip(t *testing.T) {
	db := newTestDatabase(t)
	c := Empty()

	e := c.Edit()
	addTable(e, e.Schema("public"), "p")
	c = db.apply(e)
	p := c.Resolve([]string{"public"}, "p")
	if p == nil || p.RowID != "c1" || p.Physical != TablePhysical(p.OID) {
		t.Fatalf("p = %+v", p)
	}
	if refs := c.ReferencingForeignKeys(p.OID); len(refs) != 1 || refs[0].Relation != p {
		t.Errorf("referencing = %v", refs)
	}
	if i := c.Resolve([]string{"public"}, "p_pkey"); i == nil || i.Index == nil || i.Physical != "" {
		t.Errorf("p_pkey = %+v", i)
	}

	// a serial, a view, comments, a new schema
	e = c.Edit()
	s := e.NewSchema("s", BootstrapUserOID)
	seq := e.NewSequence(s, "seq", BootstrapUserOID, &Sequence{
		Type: types.Int4OID, Start: 1, Increment: 1, Min: 1, Max: 1<<31 - 1, Cache: 1,
	})
	r := e.Relation(p.OID)
	column := e.NewColumn(r, "n", types.Int4OID, -1)
	column.NotNull = true
	column.OwnedSequence = seq.OID
	seq.Sequence.OwnedBy, seq.Sequence.OwnedColumn = r.OID, column.Num
	e.SetDefault(column, NextvalDefault(seq.OID))
	v := e.NewView(s, "view", BootstrapUserOID, &View{
		SQL: " SELECT p.id FROM public.p", Depends: []ViewDependency{{r.OID, 1}},
	})
	e.NewColumn(v, "id", types.Int4OID, -1)
	e.SetComment(PgClassOID, r.OID, 0, "a table")
	e.SetComment(PgClassOID, r.OID, 2, "a column")
	e.SetComment(PgNamespaceOID, s.OID, 0, "a schema")
	c = db.apply(e)
	if got := c.Comment(PgClassOID, p.OID, 2); got != "a column" {
		t.Errorf("comment = %q", got)
	}
	if got := c.ViewsOver(p.OID); len(got) != 1 || got[0].Name != "view" {
		t.Errorf("views over p = %v", got)
	}
	if got := c.OwnedSequences(p.OID); len(got) != 1 || got[0].Name != "seq" {
		t.Errorf("sequences of p = %v", got)
	}

	// rename, drop column, drop constraint
	e = c.Edit()
	r = e.Relation(p.OID)
	r.Name = "q"
	e.DropConstraint(r, r.Constraint("p_v_check").OID)
	_, i := e.Index(c.Resolve([]string{"public"}, "p_lower_idx").OID)
	e.DropIndex(r, i.OID)
	e.DropColumn(r, 2)
	e.RenameSchema(s.OID, "s2")
	c = db.apply(e)
	if c.Resolve([]string{"public"}, "p") != nil || c.Resolve([]string{"public"}, "q") == nil {
		t.Error("rename of p did not take")
	}
	if c.Resolve([]string{"s2"}, "seq") == nil || c.Resolve([]string{"s"}, "seq") != nil {
		t.Error("rename of s did not take")
	}

	// drop all
	e = c.Edit()
	e.DropRelation(v.OID)
	e.DropRelation(seq.OID)
	e.DropRelation(p.OID)
	e.DropSchema(s.OID)
	db.apply(e)
	for _, table := range []string{"pg_class", "pg_attribute WHERE attrelid >= 16384", "pg_depend", "pg_type WHERE oid >= 16384"} {
		if table == "pg_class" {
			table += " WHERE oid >= 16384"
		}
		if n, err := db.conn.QueryInt64("SELECT count(*) FROM " + table); err != nil || n != 0 {
			t.Errorf("%s: %d rows left, %v", table, n, err)
		}
	}
}

// A node that starts reads the extension and the columns of its domain at once.
func TestDomainOfExtensionRoundTrip(t *testing.T) {
	db := newTestDatabase(t)
	e := Empty().Edit()
	public := e.Schema("public")
	cubeOID, earthOID := builtin.FunctionsOf("cube")[0].Result, types.DomainOID(14*64) // the first types of these two
	cube := e.NewExtension(public, "cube", "1", BootstrapUserOID)
	e.NewExtension(public, "earthdistance", "1", BootstrapUserOID).Requires = []uint32{cube.OID}
	e = db.apply(e).Edit()
	r := addTable(e, public, "t")
	e.NewColumn(r, "at", cubeOID, -1).Domain = earthOID
	db.apply(e)
	if c := db.load().RelationByOID(r.OID).Column("at"); c.Type != cubeOID || c.Domain != earthOID {
		t.Errorf("after loading: type %d, domain %d", c.Type, c.Domain)
	}
}

// TestExtensionsRoundTrip installs, moves and drops each extension.
func TestExtensionsRoundTrip(t *testing.T) {
	db := newTestDatabase(t)
	e := Empty().Edit()
	s := e.NewSchema("s", BootstrapUserOID)
	db.apply(e)
	had, err := db.conn.QueryInt64("SELECT count(*) FROM pg_proc")
	if err != nil {
		t.Fatal(err)
	}
	for _, of := range syscat.Extensions() {
		e = db.load().Edit()
		x := e.NewExtension(e.Schema("public"), of.Name, of.Version, BootstrapUserOID)
		db.apply(e)
		e = db.load().Edit()
		e.Extension(x.OID).Schema = s.OID
		c := db.apply(e)
		for _, f := range c.Functions() {
			if f.Schema != "s" || f.SQL != "" && f.BySession != (of.Name == "tablefunc" || strings.HasPrefix(f.Name, "pg_stat_statements_")) {
				t.Errorf("%s: function %s is in schema %s, by session %v", of.Name, f.Name, f.Schema, f.BySession)
			}
		}
		e = c.Edit()
		e.RenameSchema(s.OID, "r")
		db.apply(e)
		e = db.load().Edit()
		e.RenameSchema(s.OID, "s")
		e.DropExtension(x.OID)
		db.apply(e)
	}
	if n, err := db.conn.QueryInt64("SELECT count(*) FROM pg_proc"); err != nil || n != had {
		t.Errorf("%d functions, before there were %d, %v", n, had, err)
	}
}

// TestNextReadsChangesOnly counts the rows that a node reads after a CREATE TABLE: as
// many among 100 tables as among 10.
func TestNextReadsChangesOnly(t *testing.T) {
	var read [2]int
	for i, tables := range [...]int{10, 100} {
		db := newTestDatabase(t)
		e := manyTables(tables)
		db.run(e.Operations())
		c := e.Catalog()
		e = c.Edit()
		addTable(e, e.Schema("public"), "another")
		db.run(e.Operations())
		next, err := c.Next(func(sql string, params []types.Value, row func([]types.Value) error) error {
			return db.query(sql, params, func(v []types.Value) error { read[i]++; return row(v) })
		})
		if err != nil || next.Resolve([]string{"public"}, "another") == nil {
			t.Fatal("table is not there", err)
		}
	}
	if read[0] != read[1] || read[0] == 0 {
		t.Errorf("%d rows among 10 tables, %d among 100", read[0], read[1])
	}
}

// TestDependsAreFoundByDependent looks up rows of pg_depend as edits delete them. By
// what they refer to, each row of a schema would be found among all of its relations.
func TestDependsAreFoundByDependent(t *testing.T) {
	db := newTestDatabase(t)
	var plan string
	err := db.query("EXPLAIN QUERY PLAN "+DeleteRows(pgDepend.name, pgDepend.named(pgDepend.key)).Rows.SQL(), nil, func(v []types.Value) error {
		plan += string(v[3].Bytes)
		return nil
	})
	if err != nil || !strings.Contains(plan, "pg_depend_depender_index (classid=? AND objid=? AND objsubid=?)") {
		t.Errorf("plan is %q, %v", plan, err)
	}
}

func manyTables(n int) *Edit {
	e := Empty().Edit()
	schema := e.Schema("public")
	for i := range n {
		addTable(e, schema, fmt.Sprintf("table%d", i))
	}
	return e
}

func BenchmarkLoad1000(b *testing.B) {
	db := newTestDatabase(b)
	db.run(manyTables(1000).Operations())
	for b.Loop() {
		db.load()
	}
}

// BenchmarkNext reads what a CREATE TABLE has changed.
func BenchmarkNext(b *testing.B) {
	for _, tables := range [...]int{10, 1000, 5000} {
		b.Run(fmt.Sprint(tables), func(b *testing.B) {
			db := newTestDatabase(b)
			e := manyTables(tables)
			db.run(e.Operations())
			c := e.Catalog()
			e = c.Edit()
			addTable(e, e.Schema("public"), "another")
			db.run(e.Operations())
			for b.Loop() {
				if _, err := c.Next(db.query); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func BenchmarkCreateTableAmong1000(b *testing.B) {
	c := manyTables(1000).Catalog()
	n := 0
	for b.Loop() {
		e := c.Edit()
		addTable(e, e.Schema("public"), fmt.Sprint("another", n))
		e.Operations()
		c = e.Catalog()
		n++
	}
}

func TestDeclaredTypes(t *testing.T) {
	db := newTestDatabase(t)
	e := Empty().Edit()
	public := e.Schema("public")
	mood := e.NewEnum(public, "mood", "_mood", BootstrapUserOID, []string{"sad", "happy"}).OID
	c := db.apply(e)
	if found := c.Type(PublicOID, "_mood"); found == nil || found.Elem != mood || c.Declared(found.OID).OID != mood {
		t.Fatalf("the array over mood is %+v", found)
	}

	e = c.Edit()
	r := addTable(e, public, "p")
	e.SetDefault(e.NewColumn(r, "now", mood, -1), "'1'::"+TypeMark(mood))
	e.NewColumn(r, "past", mood+1, -1)
	e.SetComment(PgTypeOID, uint32(mood), 0, "how it is")
	c = db.apply(e)

	e = c.Edit()
	changed := e.Type(mood)
	changed.Name, changed.ArrayName = "feeling", "_feeling"
	changed.Enum = types.NewEnum(append(changed.Enum.Values, types.EnumValue{OID: e.NewOID(), Order: 1.5, Label: "ok"}))
	c = db.apply(e)
	if c.Type(PublicOID, "mood") != nil || c.Type(PublicOID, "_mood") != nil {
		t.Error("the old names are there")
	}
	p := Printer{Catalog: c, Path: []string{"public"}}
	if got, want := p.ExprText(`ARRAY['it''s "1879048192"', '1.5'::`+TypeMark(mood)+`]::`+TypeMark(mood+1), false), `ARRAY['it''s "1879048192"', 'ok'::feeling]::feeling[]`; got != want {
		t.Errorf("ExprText = %s, want %s", got, want)
	}

	e = c.Edit()
	e.DropRelation(r.OID)
	e.DropType(mood)
	if c = db.apply(e); c.VersionOf(uint32(mood)) != 0 || c.TypeByOID(mood+1) != nil {
		t.Error("the dropped type is there")
	}
}

func TestDomains(t *testing.T) {
	db := newTestDatabase(t)
	e := Empty().Edit()
	public := e.Schema("public")
	positive := e.NewDomain(public, "positive", "_positive", BootstrapUserOID, types.Int4OID, -1)
	positive.Checks = []*Constraint{{OID: e.NewOID(), Name: "positive_check", Kind: Check, Expr: "(VALUE > 0)", Validated: true}}
	small := e.NewDomain(public, "small", "_small", BootstrapUserOID, positive.OID, -1)
	small.NotNull, small.Default, small.DefaultText = true, "1", "1"
	c := db.apply(e)
	of := c.Domain(small.OID)
	if base, _ := of.Base(); base != types.Int4OID || !of.NotNull() || len(of.Checks()) != 1 {
		t.Fatalf("small is %+v", of)
	}

	e = c.Edit()
	r := addTable(e, public, "p")
	e.NewColumn(r, "n", types.Int4OID, -1).Domain = small.OID
	c = db.apply(e)
	if got := c.DefaultOf(c.RelationByOID(r.OID).Column("n")); got != "1" {
		t.Errorf("the default of n is %q", got)
	}

	e = c.Edit()
	changed := e.Type(positive.OID)
	changed.Checks = append(changed.Checks[:1:1], &Constraint{OID: e.NewOID(), Name: "odd", Kind: Check, Expr: "((VALUE % 2) = 1)"})
	e.Relation(r.OID)
	c = db.apply(e)

	e = c.Edit()
	e.DropRelation(r.OID)
	e.DropType(small.OID)
	e.DropType(positive.OID)
	db.apply(e)
}

func TestFunctions(t *testing.T) {
	db := newTestDatabase(t)
	e := Empty().Edit()
	public := e.Schema("public")
	positive := e.NewDomain(public, "positive", "_positive", BootstrapUserOID, types.Int4OID, -1).OID
	f := e.NewFunction(public, &Function{
		Function: &builtin.Function{Name: "add", Kind: 'f', Volatility: 'i', ArgNames: []string{"a", "b"}, Defaults: []string{"'1'::text"}},
		ArgTypes: []types.OID{positive, types.TextOID}, ResultType: positive, Owner: BootstrapUserOID,
		Language: "sql", Body: "SELECT 1", Parallel: 'u', Cost: 100,
	})
	oid := uint32(f.OID)
	other := e.NewFunction(public, &Function{
		Function: &builtin.Function{Name: "add", Kind: 'f', Volatility: 'v', ReturnsSet: true, ArgModes: "to"},
		AllTypes: []types.OID{types.TextOID, types.TextOID}, ResultType: types.RecordOID, Owner: BootstrapUserOID,
		Language: "plpgsql", Parallel: 'u', Cost: 100, Rows: 1000, Config: []string{"search_path=a, b"},
	})
	c := db.apply(e)
	if got := c.FunctionWith(PublicOID, "add", []types.OID{positive, types.TextOID}); got == nil || got.Args[0] != types.Int4OID || got.Result != types.Int4OID {
		t.Fatalf("add is %+v", got)
	}

	e = c.Edit()
	r := addTable(e, public, "p")
	e.SetDefault(e.NewColumn(r, "n", types.Int4OID, -1), FunctionMark(f.Function)+"(1, 'x')")
	e.SetComment(PgProcOID, oid, 0, "adds")
	c = db.apply(e)

	e = c.Edit()
	e.Function(oid).Name = "plus"
	c = db.apply(e)
	p := Printer{Catalog: c, Path: []string{"public"}}
	if got, want := p.ExprText(c.RelationByOID(r.OID).Column("n").Default, false), "plus(1, 'x')"; got != want {
		t.Errorf("ExprText = %s, want %s", got, want)
	}
	if len(c.FunctionsNamed(PublicOID, "add")) != 1 {
		t.Error("the renamed function has its old name, too")
	}

	e = c.Edit()
	e.DropRelation(r.OID)
	e.DropFunction(oid)
	e.DropFunction(uint32(other.OID))
	if c = db.apply(e); c.VersionOf(oid) != 0 || c.FunctionsNamed(PublicOID, "plus") != nil {
		t.Error("the dropped function is there")
	}
}

func TestAlteredMemberRoundTrip(t *testing.T) {
	db := newTestDatabase(t)
	e := Empty().Edit()
	e.NewExtension(e.Schema("public"), "unaccent", "1", BootstrapUserOID)
	c := db.apply(e)
	f := *c.FunctionsNamed(PublicOID, "unaccent")[0]
	f.Function = new(*f.Function)
	f.Volatility, f.Config = 'i', []string{"search_path=public"}
	e = c.Edit()
	e.AlterMember(&f)
	db.apply(e)
	if got := db.load().Function(uint32(f.OID)); got.Volatility != 'i' || len(got.Config) != 1 {
		t.Errorf("after loading: volatility %c, settings %v", got.Volatility, got.Config)
	}
}
