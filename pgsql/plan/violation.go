package plan

import (
	"slices"
	"strings"
	"unicode/utf8"

	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/ddl"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// rawSchema marks an error that carries SQLite's facts in physical names:
// Code, Table, Column, Constraint, DataType, Detail, Where and Hint as package sqlfsm/violation
// documents them.
const rawSchema = "polyreme.raw"

// TranslateError makes PostgreSQL's error of a constraint violation that comes
// from SQLite with physical names. values decodes the Detail of a raw error;
// nil means that there is no detail to be had. Other errors pass unchanged.
func TranslateError(cat *catalog.Catalog, st *Statement, err *pgerr.Error, values func(detail string) ([]types.Value, error), env *types.Env) *pgerr.Error {
	if err == nil || err.Schema != rawSchema {
		return err
	}
	t := &translation{cat: cat, raw: err, env: env}
	if st != nil {
		t.path = st.path
	}
	if st != nil && st.Kind == Schema && st.NewCatalog != nil {
		t.cat, t.building = st.NewCatalog, true
	}
	if values != nil && err.Detail != "" {
		if vs, bad := values(err.Detail); bad == nil {
			t.values = vs
		}
	}
	if values != nil && err.Hint != "" {
		if vs, bad := values(err.Hint); bad == nil {
			t.oldest = vs
		}
	}
	t.rel = t.relation(err.Table)
	if oid, ok := physicalOID(err.Constraint, 'i'); ok && t.rel == nil {
		if ix := t.cat.Index(oid); ix != nil {
			t.rel = t.cat.RelationByOID(ix.Table)
		}
	}
	if t.rel == nil && st != nil {
		t.rel = st.target
	}
	out := t.translate(st)
	if out.Row = err.Row; out.Schema == rawSchema {
		out.Schema = ""
	}
	return st.Discreet(t.cat, out)
}

// Duplicate is the error for a new row of the statement whose key in a unique index is taken.
func (st *Statement) Duplicate(cat *catalog.Catalog, index *catalog.Index, key []types.Value, env *types.Env) error {
	t := &translation{cat: cat, env: env, path: st.path, rel: cat.RelationByOID(index.Table), values: key, building: st.Kind == Schema}
	t.raw = &pgerr.Error{Constraint: catalog.IndexPhysical(index.OID)}
	return st.Discreet(cat, t.unique())
}

// Discreet takes the values out of the error of a constraint, unless the role may read all of their table.
func (st *Statement) Discreet(cat *catalog.Catalog, e *pgerr.Error) *pgerr.Error {
	if st == nil || st.role == 0 || !strings.HasPrefix(e.Code, "23") && e.Code != pgerr.WithCheckOptionViolation {
		return e
	}
	hidden := func(r *catalog.Relation) bool {
		return r != nil && (cat.Binds(r, st.role) || cat.Rights(st.role, r.Object())&acl.Select == 0)
	}
	if !hidden(st.target) && !hidden(cat.Resolve([]string{e.Schema}, e.Table)) {
		return e
	}
	bare := *e
	bare.Detail = ""
	if at := strings.LastIndex(e.Detail, ") is "); at >= 0 && (e.Code == pgerr.ForeignKeyViolation || e.Code == pgerr.RestrictViolation) {
		bare.Detail = "Key" + e.Detail[at+1:]
	}
	if e.Code == pgerr.ExclusionViolation {
		bare.Detail = "Key conflicts with existing key."
	}
	return &bare
}

type translation struct {
	cat    *catalog.Catalog
	raw    *pgerr.Error
	rel    *catalog.Relation
	values []types.Value
	oldest []types.Value // the key in the oldest index that is violated
	env    *types.Env
	path   []string

	building bool // an index is being built: DDL
}

// relation finds a relation by its physical name.
func (t *translation) relation(physical string) *catalog.Relation {
	if physical == "" {
		return nil
	}
	for _, kind := range []byte{'t', 'n'} { // n: a table that is made anew
		if n, ok := physicalOID(physical, kind); ok {
			return t.cat.RelationByOID(n)
		}
	}
	return nil
}

// physicalOID reads the OID of a physical name with the given first letter.
func physicalOID(name string, kind byte) (uint32, bool) {
	if len(name) < 2 || name[0] != kind {
		return 0, false
	}
	n := uint64(0)
	for i := 1; i < len(name); i++ {
		if name[i] < '0' || name[i] > '9' || n > 1<<32 {
			return 0, false
		}
		n = n*10 + uint64(name[i]-'0')
	}
	return uint32(n), n < 1<<32
}

func (t *translation) translate(st *Statement) *pgerr.Error {
	switch t.raw.Code {
	case pgerr.UniqueViolation:
		return t.unique()
	case pgerr.NotNullViolation:
		return t.notNull(t.columnNamed(t.raw.Column))
	case pgerr.CheckViolation:
		return t.check()
	case pgerr.ForeignKeyViolation:
		return t.foreignKey()
	case pgerr.DatatypeMismatch:
		if t.rel != nil {
			if c := t.rel.RowIDPrimaryKey(); c != nil {
				return t.notNull(c)
			}
		}
	}
	return &pgerr.Error{Code: t.raw.Code, Message: t.raw.Message}
}

func (t *translation) columnNamed(physical string) *catalog.Column {
	if t.rel == nil {
		return nil
	}
	for _, c := range t.rel.Columns {
		if c.Physical == physical && !c.Dropped {
			return c
		}
	}
	return nil
}

func (t *translation) base(code, format string, args ...any) *pgerr.Error {
	e := pgerr.New(code, format, args...)
	if t.rel != nil {
		e.Schema, e.Table = t.rel.SchemaName, t.rel.Name
	}
	return e
}

func (t *translation) notNull(c *catalog.Column) *pgerr.Error {
	columns := strings.Split(t.raw.Where, ",")
	if first := t.firstNull(columns); first != nil {
		c = first
	}
	if c != nil && c.Domain != 0 && t.cat.Domain(c.Domain).NotNull() {
		return t.domain(c, nil)
	}
	name, rel := "", ""
	if c != nil {
		name = c.Name
	}
	if t.rel != nil {
		rel = t.rel.Name
	}
	format := "null value in column \"%s\" of relation \"%s\" violates not-null constraint"
	if t.building {
		format = "column \"%s\" of relation \"%s\" contains null values"
	}
	e := t.base(pgerr.NotNullViolation, format, name, rel)
	e.Column = name
	if !t.building {
		e.Detail = t.rowText(columns)
	}
	return e
}

// firstNull is the column that PostgreSQL names: the first with a NULL of those
// that may have none.
func (t *translation) firstNull(columns []string) *catalog.Column {
	if t.rel == nil || len(t.values) != len(columns) {
		return nil
	}
	for _, c := range t.rel.Columns { // values become those of domains before the row is there
		at := slices.Index(columns, c.Physical)
		if at >= 0 && c.Domain != 0 && t.values[at].IsNull() && t.cat.Domain(c.Domain).NotNull() {
			return c
		}
	}
	for _, c := range t.rel.Columns {
		at := slices.Index(columns, c.Physical)
		if at >= 0 && !c.Dropped && !c.IsVirtual() && (c.NotNull || c.Physical == t.rel.RowID) && t.values[at].IsNull() {
			return c
		}
	}
	return nil
}

// shownBytesMax bounds what an error shows of a value.
const shownBytesMax = 64

// rowText is "Failing row contains (1, null).", "" where the row is not known.
func (t *translation) rowText(columns []string) string {
	if t.rel == nil || len(t.values) != len(columns) {
		return ""
	}
	var known []*catalog.Column
	var row []types.Value
	for _, c := range t.rel.Columns {
		if at := slices.Index(columns, c.Physical); at >= 0 && !c.Dropped {
			known, row = append(known, c), append(row, t.values[at])
		}
	}
	return failingRow(known, row, t.env)
}

func failingRow(columns []*catalog.Column, row []types.Value, env *types.Env) string {
	b := []byte("Failing row contains (")
	for i, c := range columns {
		if i > 0 {
			b = append(b, ", "...)
		}
		if c.IsVirtual() {
			b = append(b, "virtual"...)
			continue
		} else if row[i].IsNull() {
			b = append(b, "null"...)
			continue
		}
		start := len(b)
		b = types.AppendText(b, c.Type, c.Typmod, row[i], env)
		b = clip(b, start)
	}
	return string(append(b, ")."...))
}

// clip shortens the value from start on to shownBytesMax bytes of whole
// characters.
func clip(b []byte, start int) []byte {
	end := start + shownBytesMax
	if len(b) <= end {
		return b
	}
	for end > start && !utf8.RuneStart(b[end]) {
		end--
	}
	return append(b[:end], "..."...)
}

// unique finds the index over the columns that SQLite names.
func (t *translation) unique() *pgerr.Error {
	if t.rel == nil {
		return &pgerr.Error{Code: t.raw.Code, Message: "duplicate key value violates unique constraint"}
	}
	columns := strings.Split(t.raw.Column, ",")
	index := t.violatedIndex(columns)
	byTerms := index != nil && (t.raw.Column == "" || index.Computed)
	if older := t.olderIndex(index); older != nil {
		index, t.values, byTerms = older, t.oldest, true
	}
	name := ""
	if index != nil {
		name = index.Name
	} else if pk := t.rel.PrimaryKey(); pk != nil {
		name = pk.Name
	}
	format, suffix := "duplicate key value violates unique constraint \"%s\"", " already exists."
	if t.building {
		format, suffix = "could not create unique index \"%s\"", " is duplicated."
	}
	e := t.base(pgerr.UniqueViolation, format, name)
	e.Constraint = name
	text, ok := "", false
	if byTerms {
		text, ok = t.indexKeyText(index)
	} else {
		text, ok = t.keyText(columns, t.columnNames(columns))
	}
	if ok {
		e.Detail = "Key " + text + suffix
	}
	return e
}

// olderIndex returns an index that the row violates too, and that PostgreSQL tests before the one that SQLite names, or nil.
func (t *translation) olderIndex(named *catalog.Index) *catalog.Index {
	if oid, ok := physicalOID(t.raw.Where, 'i'); ok && named != nil && oid < named.OID {
		return t.rel.IndexByOID(oid)
	}
	return nil
}

// violatedIndex is the index that SQLite names, or the one over its columns.
func (t *translation) violatedIndex(columns []string) *catalog.Index {
	if oid, ok := physicalOID(t.raw.Constraint, 'i'); ok {
		return t.rel.IndexByOID(oid)
	}
	for _, ix := range t.rel.Indexes {
		if ix.Unique && t.indexOver(ix, columns) {
			return ix
		}
	}
	return nil
}

// columnNames are the names of physical columns.
func (t *translation) columnNames(physical []string) (names []string) {
	for _, p := range physical {
		if c := t.columnNamed(p); c != nil {
			names = append(names, c.Name)
		}
	}
	return names
}

// indexOver tells whether the index is over exactly the physical columns.
func (t *translation) indexOver(ix *catalog.Index, columns []string) bool {
	if len(ix.Columns) != len(columns) {
		return false
	}
	for i, c := range ix.Columns {
		if col := t.rel.ColumnByNum(c.Num); (col == nil || col.Physical != columns[i]) && ix.HiddenKey(i) != columns[i] {
			return false
		}
	}
	return true
}

// keyText is "(a, b)=(1, 2)" with the values of the key.
func (t *translation) keyText(columns, names []string) (string, bool) {
	if len(t.values) != len(columns) || len(names) != len(columns) {
		return "", false
	}
	values := make([]string, len(columns))
	for i, p := range columns {
		c := t.columnNamed(p)
		values[i] = t.valueText(c.Type, c.Typmod, t.values[i])
	}
	return pairText(names, values), true
}

// indexKeyText is keyText for an index on expressions.
func (t *translation) indexKeyText(index *catalog.Index) (string, bool) {
	if len(t.values) != len(index.Columns) {
		return "", false
	}

	values := make([]string, len(t.values))
	for i, c := range index.Columns {
		v := t.values[i]
		if descriptor.StandsForNull(t.cat, index, i, v) {
			v = types.Value{}
		}
		values[i] = t.valueText(c.Type, c.Typmod, v)
	}
	return pairText([]string{t.printer().KeyNames(t.rel, index)}, values), true
}

func (t *translation) printer() *catalog.Printer {
	return &catalog.Printer{Catalog: t.cat, Path: t.path, Expr: func(text string, pretty bool) string { return PrintExpr(nil, nil, text, pretty) }}
}

func (t *translation) valueText(oid types.OID, typmod int32, v types.Value) string {
	if v.IsNull() {
		return "null"
	}
	return string(types.AppendText(nil, oid, typmod, v, t.env))
}

func pairText(names, values []string) string {
	return "(" + strings.Join(names, ", ") + ")=(" + strings.Join(values, ", ") + ")"
}

// outside is the error of a row that its partition is not for.
func (t *translation) outside(row string) *pgerr.Error {
	return t.base(pgerr.CheckViolation, "new row for relation \"%s\" violates partition constraint", t.rel.Name).WithDetail("%s", row)
}

func (t *translation) check() *pgerr.Error {
	if oid, ok := physicalOID(t.raw.Constraint, 'p'); ok && t.cat.RelationByOID(oid) != nil {
		t.rel = t.cat.RelationByOID(oid)
		return t.outside(t.rowText(strings.Split(t.raw.Column, ",")))
	}
	if num, ok := physicalOID(t.raw.Constraint, 'v'); ok && t.rel != nil { // NOT NULL of a virtual column
		t.raw = &pgerr.Error{Where: t.raw.Column}
		return t.notNull(t.rel.ColumnByNum(int16(num)))
	}
	if _, ok := physicalOID(t.raw.Constraint, 'm'); ok {
		t.raw = &pgerr.Error{Constraint: "f" + t.raw.Constraint[1:]}
		return t.foreignKey().WithDetail(ddl.MixedNulls)
	}
	if oid, ok := physicalOID(t.raw.Constraint, 'k'); ok {
		if rel, k := t.cat.ConstraintByOID(oid); k != nil {
			switch t.rel = rel; { // catalog.Relation.Enforced has checks for these two
			case k.Kind == catalog.NotNull:
				t.raw = &pgerr.Error{Where: t.raw.Column}
				return t.notNull(rel.ColumnByNum(k.Columns[0]))
			case k.Period:
				return ddl.ErrEmptyPeriod(rel, k)
			case t.building:
				return ddl.ErrCheckViolated(rel, k)
			}
			e := t.base(pgerr.CheckViolation, "new row for relation \"%s\" violates check constraint \"%s\"", rel.Name, k.Name)
			e.Constraint = k.Name
			e.Detail = t.rowText(strings.Split(t.raw.Column, ","))
			return e
		}
	}
	if t.rel != nil {
		if c, k := t.cat.DomainViolated(t.rel, t.raw.Constraint); k != nil {
			return t.domain(c, k)
		}
	}
	return &pgerr.Error{Code: t.raw.Code, Message: "new row violates check constraint"}
}

// domain is the error of a value that is none of the column's domain: k, or NOT NULL.
func (t *translation) domain(c *catalog.Column, k *catalog.Constraint) *pgerr.Error {
	of := t.cat.Declared(c.Domain)
	name := string(types.AppendText(nil, types.RegtypeOID, -1, types.IntValue(int64(c.Domain)), t.env))
	e := pgerr.New(pgerr.NotNullViolation, "domain %s does not allow null values", name)
	if k != nil {
		e = pgerr.New(pgerr.CheckViolation, "value for domain %s violates check constraint \"%s\"", name, k.Name)
		e.Constraint = k.Name
	}
	e.Schema, e.DataType = t.cat.SchemaByOID(of.Schema).Name, of.Name
	return e
}

func (t *translation) foreignKey() *pgerr.Error {
	oid, ok := physicalOID(t.raw.Constraint, 'f')
	if !ok {
		return t.base(pgerr.ForeignKeyViolation, "foreign key constraint is violated")
	}
	rel, k := t.cat.ConstraintByOID(oid)
	if k == nil {
		return t.base(pgerr.ForeignKeyViolation, "foreign key constraint is violated")
	}
	t.rel = rel
	referenced := t.cat.RelationByOID(k.RefRelation)
	if t.raw.DataType == "referenced" {
		return t.stillReferenced(rel, referenced, k, false)
	}
	e := t.base(pgerr.ForeignKeyViolation, "insert or update on table \"%s\" violates foreign key constraint \"%s\"", rel.Name, k.Name)
	e.Constraint = k.Name
	columns := strings.Split(t.raw.Column, ",")
	if text, ok := t.keyText(columns, columnNames(rel, k.Columns)); ok {
		e.Detail = "Key " + text + " is not present in table \"" + referenced.Name + "\"."
	}
	return e
}

// stillReferenced is the error of the referenced side; its key is named by the
// referenced columns. restricts asks for the error that version 18 has for RESTRICT.
func (t *translation) stillReferenced(rel, referenced *catalog.Relation, k *catalog.Constraint, restricts bool) *pgerr.Error {
	code, what, is := pgerr.ForeignKeyViolation, "foreign key", "is still"
	if restricts {
		code, what, is = pgerr.RestrictViolation, "RESTRICT setting of foreign key", "is"
	}
	for k.Parent != 0 { // as it was declared
		rel, k = t.cat.ConstraintByOID(k.Parent)
	}
	name := ddl.ForeignKeyName(t.cat, catalog.ForeignKeyRef{Relation: rel, Constraint: k}, referenced.OID)
	e := t.base(code, "update or delete on table \"%s\" violates %s constraint \"%s\" on table \"%s\"", referenced.Name, what, name, rel.Name)
	e.Schema, e.Table, e.Constraint = rel.SchemaName, rel.Name, name
	var columns []string
	for _, num := range k.RefColumns {
		columns = append(columns, catalog.ColumnPhysical(num))
	}
	t.rel = t.cat.RelationByOID(k.RefRelation)
	if text, ok := t.keyText(columns, columnNames(t.rel, k.RefColumns)); ok {
		e.Detail = "Key " + text + " " + is + " referenced from table \"" + rel.Name + "\"."
	}
	return e
}

func columnNames(rel *catalog.Relation, nums []int16) []string {
	var out []string
	for _, n := range nums {
		if c := rel.ColumnByNum(n); c != nil {
			out = append(out, c.Name)
		}
	}
	return out
}
