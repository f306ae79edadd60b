package catalog

import (
	"cmp"

	"polyreme/pgsql/level"
	"polyreme/pgsql/types"
)

// rowWriter makes the rows that record objects. All its methods do nothing
// for a nil object.
type rowWriter struct {
	level level.Level
	rows  []row
}

// cells are the values of a row by the names of its columns. A column that is left out is NULL.
type cells map[string]types.Value

func (w *rowWriter) add(t *table, named cells) {
	values, found := make([]types.Value, len(t.columns)), 0
	for i, column := range t.columns {
		if v, ok := named[column]; ok {
			values[i], found = v, found+1
		}
	}
	if found != len(named) {
		panic("catalog: a row of " + t.name + " names a column that the table lacks")
	}
	w.rows = append(w.rows, row{t, values})
}

// Short names for storage forms.
func number[T ~uint32 | ~int16 | ~int32 | ~int64 | ~int](v T) types.Value {
	return types.IntValue(int64(v))
}
func flag(v bool) types.Value   { return types.BoolValue(v) }
func text(v string) types.Value { return types.TextValue(v) }

// char is the "char" type: 0 is the empty string.
func char(v byte) types.Value {
	if v == 0 {
		return text("")
	}
	return text(string(rune(v)))
}

// expr is a pg_node_tree: Polyreme keeps PostgreSQL's expression text there.
func expr(v string) types.Value {
	if v == "" {
		return null
	}
	return text(v)
}

var (
	null = types.Value{}
	zero = types.IntValue(0)
)

// array returns a one-dimensional array of integers, NULL when empty.
func array[T ~int16 | ~uint32](items []T) types.Value {
	if len(items) == 0 {
		return null
	}
	elems := make([]types.Value, len(items))
	for i, item := range items {
		elems[i] = number(item)
	}
	a := types.NewArray(elems)
	return a.Value()
}

// vector returns an int2vector or oidvector: an array that starts at 0.
func vector[T ~int16 | ~uint32](items []T) types.Value {
	elems := make([]types.Value, len(items))
	for i, item := range items {
		elems[i] = number(item)
	}
	a := types.Array{Elems: elems}
	if len(elems) > 0 {
		a.Dims = []types.ArrayDim{{Len: int32(len(elems)), Lower: 0}}
	}
	return a.Value()
}

// textArray returns a text[], NULL when empty.
func textArray(items []string) types.Value {
	if len(items) == 0 {
		return null
	}
	elems := make([]types.Value, len(items))
	for i, item := range items {
		elems[i] = text(item)
	}
	a := types.NewArray(elems)
	return a.Value()
}

func (w *rowWriter) schema(s *Schema) {
	if s != nil {
		w.add(pgNamespace, cells{"oid": number(s.OID), "nspname": text(s.Name), "nspowner": number(s.Owner)})
	}
}

func (w *rowWriter) comments(oid uint32, comments []comment) {
	for _, c := range comments {
		w.add(pgDescription, cells{"objoid": number(oid), "classoid": number(c.class), "objsubid": number(c.sub), "description": text(c.text)})
	}
}

func (w *rowWriter) depend(class, oid uint32, sub int16, refClass, refOID uint32, refSub int16, kind byte) {
	w.add(pgDepend, cells{
		"classid": number(class), "objid": number(oid), "objsubid": number(sub), "refclassid": number(refClass), "refobjid": number(refOID),
		"refobjsubid": number(refSub), "deptype": char(kind),
	})
}

// relation writes all rows of a table, view or sequence.
func (w *rowWriter) relation(r *Relation) {
	if r == nil {
		return
	}
	if r.Rule != nil {
		w.rule(r)
		return
	}
	if r.Policy != nil {
		w.policy(r)
		return
	}
	w.class(r)
	for _, column := range r.Columns {
		w.attribute(r, column)
		w.attrdef(r, column)
	}
	if r.Stored() || r.Kind == KindSequence {
		w.systemColumns(r)
	}
	w.rowType(r)
	if r.Foreign != nil {
		w.foreignTable(r)
	}
	if r.Sequence != nil {
		w.sequence(r)
	}
	if r.View != nil {
		w.view(r)
	}
	for _, i := range r.Indexes {
		w.index(r, i)
	}
	for k := range r.AllConstraints {
		w.constraint(r, k)
	}
	for _, t := range r.Triggers {
		w.trigger(r, t)
	}
}

// class writes the pg_class row of any relation and its place in its schema.
func (w *rowWriter) class(r *Relation) {
	var checks int
	for _, k := range r.Constraints {
		if k.Kind == Check {
			checks++
		}
	}
	var am, filenode uint32
	pages, tuples, identity := 0, 0.0, byte('n')
	switch r.Kind {
	case KindTable, KindMatview:
		am, filenode, tuples, identity = cmp.Or(r.Method, HeapAccessMethodOID), r.OID, -1, cmp.Or(r.ReplicaIdentity, 'd')
	case KindIndex:
		am, filenode, pages = AccessMethodOID(r.Index.Method), r.OID, 1
	case KindSequence:
		filenode, pages, tuples = r.OID, 1, 1
	case KindView:
		tuples = -1
	}
	kind := r.Kind
	if r.Key != nil && r.Index != nil {
		kind, filenode, pages = kindPartitionedIndex, 0, 0
	} else if r.Key != nil {
		kind, filenode, am = kindPartitioned, 0, r.Method
	} else if r.Foreign != nil {
		kind, filenode, am, identity = kindForeign, 0, 0, 'n'
	}
	if r.Index != nil {
		pages = r.Index.form(pages)
	}
	multiXact, frozen := 0, 0
	if r.Versioned {
		frozen = versionedFrozenXID
	}
	if r.KeysDisabled {
		multiXact = keysDisabledMultiXact
	}
	w.lineage(r)
	w.add(pgClass, cells{
		"oid": number(r.OID), "relname": text(r.Name), "relnamespace": number(r.Schema), "reltype": number(r.RowType), "reloftype": number(r.OfType),
		"relowner": number(r.Owner), "relam": number(am), "relfilenode": number(filenode), "reltablespace": number(r.Tablespace),
		"relpages": number(pages), "reltuples": types.FloatValue(tuples), "relallvisible": zero, "reltoastrelid": zero,
		"relhasindex": flag(len(r.Indexes) > 0 || r.HadIndexes), "relisshared": flag(false), "relpersistence": char(r.Persistence),
		"relkind": char(kind), "relnatts": number(len(r.Columns)), "relchecks": number(checks), "relhasrules": flag(r.View != nil || r.HasRules),
		"relhastriggers": flag(r.HasTriggers), "relhassubclass": flag(r.HasSubclass), "relrowsecurity": flag(r.RowSecurity.Enabled),
		"relforcerowsecurity": flag(r.RowSecurity.Forced), "relispopulated": flag(r.View == nil || !r.View.Empty), "relreplident": char(identity),
		"relispartition": flag(r.isPartition()), "relrewrite": zero, "relfrozenxid": number(frozen), "relminmxid": number(multiXact),
		"reloptions": textArray(r.Options), "relpartbound": expr(r.Bound.text()),
	})
	if r.Stored() && r.Method >= FirstUserOID {
		w.depend(PgClassOID, r.OID, 0, PgAmOID, r.Method, 0, 'n')
	}
	if r.OfType != 0 {
		w.depend(PgClassOID, r.OID, 0, PgTypeOID, r.OfType, 0, 'n')
	}
	if r.Kind != KindIndex && r.Kind != KindComposite {
		w.depend(PgClassOID, r.OID, 0, PgNamespaceOID, r.Schema, 0, 'n')
	}
}

// keysDisabledMultiXact is relminmxid of a table with KeysDisabled. PostgreSQL says that in the rows which foreign keys
// have in pg_trigger.
const keysDisabledMultiXact = 1

// unknownMissingOffset is attcacheoff of a column with MissingUnknown, for which PostgreSQL has no place.
const unknownMissingOffset = -2

func (w *rowWriter) attribute(r *Relation, column *Column) {
	length, byVal, align, storage := physicalType(column.Type)
	var dimensions int
	if types.ElemOf(column.Type) != 0 {
		dimensions = 1
	}
	if column.Dropped || r.Kind == KindIndex {
		dimensions = 0
	}
	oid, typmod := column.Type, column.Typmod
	if column.Domain != 0 {
		oid, typmod = column.Domain, -1
	}
	missing, offset := column.Missing, -1
	if missing == MissingUnknown {
		missing, offset = "", unknownMissingOffset
	}
	tuning := r.Tunings[column.Num]
	w.add(pgAttribute, cells{
		"attrelid": number(r.OID), "attname": text(column.Name), "atttypid": number(oid), "attstattarget": number(tuning.Target - 1),
		"attlen": number(length), "attnum": number(column.Num), "attndims": number(dimensions), "attcacheoff": number(offset),
		"atttypmod": number(typmod), "attbyval": flag(byVal), "attalign": char(align), "attstorage": char(cmp.Or(tuning.Storage, storage)),
		"attcompression": char(tuning.Compression), "attnotnull": flag(column.NotNull || r.NotNullOf(column) != nil),
		"atthasdef": flag(column.Default != ""), "atthasmissing": flag(missing != ""), "attidentity": char(column.Identity),
		"attgenerated": char(column.Generated), "attisdropped": flag(column.Dropped), "attislocal": flag(!column.NotLocal),
		"attinhcount": number(column.Inherited), "attcollation": number(column.Collation), "attoptions": textArray(tuning.OptionList()),
		"attfdwoptions": textArray(cmp.Or(r.Foreign, &Foreign{}).Columns[column.Num]), "attmissingval": expr(missing),
	})
	if r.Kind == KindIndex {
		w.dependsOnCollation(PgClassOID, r.OID, 0, column.Collation)
	} else {
		w.dependsOnCollation(PgClassOID, r.OID, column.Num, column.Collation)
	}
	if types.IsDeclared(oid) && r.Kind != KindIndex {
		w.depend(PgClassOID, r.OID, column.Num, PgTypeOID, uint32(oid), 0, 'n')
	}
}

// systemColumns writes the columns that every table has.
func (w *rowWriter) systemColumns(r *Relation) {
	for i, column := range [...]struct {
		name string
		typ  types.OID
	}{
		{"ctid", types.TidOID},
		{"xmin", types.XidOID},
		{"cmin", types.CidOID},
		{"xmax", types.XidOID},
		{"cmax", types.CidOID},
		{"tableoid", types.OidOID},
	} {
		length, byVal, align, _ := physicalType(column.typ)
		w.add(pgAttribute, cells{
			"attrelid": number(r.OID), "attname": text(column.name), "atttypid": number(column.typ), "attstattarget": zero, "attlen": number(length),
			"attnum": number(-1 - i), "attndims": zero, "attcacheoff": number(-1), "atttypmod": number(-1), "attbyval": flag(byVal),
			"attalign": char(align), "attstorage": char('p'), "attcompression": char(0), "attnotnull": flag(true), "atthasdef": flag(false),
			"atthasmissing": flag(false), "attidentity": char(0), "attgenerated": char(0), "attisdropped": flag(false), "attislocal": flag(true),
			"attinhcount": zero, "attcollation": zero,
		})
	}
}

// physicalType returns what pg_attribute repeats from pg_type.
func physicalType(oid types.OID) (length int16, byVal bool, align, storage byte) {
	if t := types.ByOID(oid); t != nil {
		return t.Len, t.ByVal, t.Align, t.Storage
	}
	if oid == 0 {
		return 0, false, 'i', 'p'
	}
	return -1, false, 'd', 'x' // a row type or an array over one
}

func (w *rowWriter) attrdef(r *Relation, column *Column) {
	if column.DefaultOID == 0 {
		return
	}
	w.add(pgAttrdef, cells{"oid": number(column.DefaultOID), "adrelid": number(r.OID), "adnum": number(column.Num), "adbin": expr(column.Default)})
	w.depend(PgAttrdefOID, column.DefaultOID, 0, PgClassOID, r.OID, column.Num, 'a')
	for _, relation := range UsedRelations(column.Default) {
		w.depend(PgAttrdefOID, column.DefaultOID, 0, PgClassOID, relation, 0, 'n')
	}
	w.functions(PgAttrdefOID, column.DefaultOID, column.Default)
}

// rowType writes the composite type of r's rows and the array over it.
func (w *rowWriter) rowType(r *Relation) {
	if r.RowType == 0 {
		return
	}
	row, array := rowTypes(r)
	w.typ(row, &typeSupport{
		category: 'C', input: 2290, output: 2291, receive: 2402, send: 2403,
	})
	w.typ(array, &typeSupport{
		category: 'A', subscript: 6179, input: 750, output: 751, receive: 2400, send: 2401, analyze: 3816,
	})
	if r.Kind == KindComposite {
		w.depend(PgClassOID, r.OID, 0, PgTypeOID, r.RowType, 0, 'i')
		w.depend(PgTypeOID, r.RowType, 0, PgNamespaceOID, r.Schema, 0, 'n')
	} else {
		w.depend(PgTypeOID, uint32(row.OID), 0, PgClassOID, r.OID, 0, 'i')
	}
	w.depend(PgTypeOID, uint32(array.OID), 0, PgTypeOID, uint32(row.OID), 0, 'i')
}

// typeSupport is the support functions of a type, as OIDs of pg_proc.
type typeSupport struct {
	category                                         byte
	subscript, input, output, receive, send, analyze uint32
	align                                            byte // 'd' where it is 0
}

func (w *rowWriter) typ(t *Type, s *typeSupport) {
	w.add(pgType, cells{
		"oid": number(t.OID), "typname": text(t.Name), "typnamespace": number(t.Schema), "typowner": number(t.Owner), "typlen": number(-1),
		"typbyval": flag(false), "typtype": char(t.Kind), "typcategory": char(s.category), "typispreferred": flag(false), "typisdefined": flag(true),
		"typdelim": char(','), "typrelid": number(t.Relation), "typsubscript": number(s.subscript), "typelem": number(t.Elem),
		"typarray": number(t.Array), "typinput": number(s.input), "typoutput": number(s.output), "typreceive": number(s.receive),
		"typsend": number(s.send), "typmodin": zero, "typmodout": zero, "typanalyze": number(s.analyze), "typalign": char(cmp.Or(s.align, 'd')),
		"typstorage": char('x'), "typnotnull": flag(t.NotNull), "typbasetype": number(t.Base), "typtypmod": number(t.Typmod), "typndims": zero,
		"typcollation": zero,
	})
}

func (w *rowWriter) sequence(r *Relation) {
	s := r.Sequence
	w.add(pgSequence, cells{
		"seqrelid": number(r.OID), "seqtypid": number(s.Type), "seqstart": number(s.Start), "seqincrement": number(s.Increment),
		"seqmax": number(s.Max), "seqmin": number(s.Min), "seqcache": number(s.Cache), "seqcycle": flag(s.Cycle),
	})
	if s.OwnedBy != 0 {
		kind := byte('a')
		if s.Identity {
			kind = 'i'
		}
		w.depend(PgClassOID, r.OID, 0, PgClassOID, s.OwnedBy, s.OwnedColumn, kind)
	}
}

func (w *rowWriter) view(r *Relation) {
	v := r.View
	w.add(pgRewrite, cells{
		"oid": number(v.RuleOID), "rulename": text("_RETURN"), "ev_class": number(r.OID), "ev_type": text("1"), "ev_enabled": text("O"),
		"is_instead": flag(true), "ev_qual": text("<>"), "ev_action": text(v.SQL),
	})
	w.depend(PgRewriteOID, v.RuleOID, 0, PgClassOID, r.OID, 0, 'i')
	w.depend(PgRewriteOID, v.RuleOID, 0, PgClassOID, r.OID, 0, 'n')
	for _, d := range v.Depends {
		w.depend(PgRewriteOID, v.RuleOID, 0, PgClassOID, d.Relation, d.Column, 'n')
	}
	for _, key := range v.Keys {
		w.depend(PgRewriteOID, v.RuleOID, 0, PgConstraintOID, key, 0, 'n')
	}
	w.functions(PgRewriteOID, v.RuleOID, v.SQL)
}

func (w *rowWriter) index(r *Relation, i *Index) {
	relation := indexRelation(r, i)
	w.class(relation)
	for _, column := range relation.Columns {
		w.attribute(relation, column)
	}
	keys := make([]int16, 0, len(relation.Columns))
	var collations, classes []uint32
	var options []int16
	var exprs []string
	for _, key := range i.Columns {
		keys = append(keys, key.Num)
		collations = append(collations, key.Collation)
		classes = append(classes, key.OpClass)
		options = append(options, indexOption(key))
		if key.Num == 0 {
			exprs = append(exprs, key.Expr)
		}
	}
	keys = append(keys, i.Include...)
	w.add(pgIndex, cells{
		"indexrelid": number(i.OID), "indrelid": number(r.OID), "indnatts": number(len(keys)), "indnkeyatts": number(len(i.Columns)),
		"indisunique": flag(i.IsUnique()), "indnullsnotdistinct": flag(i.NullsNotDistinct), "indisprimary": flag(i.IsPrimary()),
		"indisexclusion": flag(i.Excludes != nil), "indimmediate": flag(!i.Deferrable), "indisclustered": flag(i.Clustered),
		"indisvalid": flag(!i.Invalid), "indcheckxmin": flag(false), "indisready": flag(!i.Unbuilt), "indislive": flag(true),
		"indisreplident": flag(i.Identifies), "indkey": vector(keys), "indcollation": vector(collations), "indclass": vector(classes),
		"indoption": vector(options), "indexprs": expr(joinExprs(exprs)), "indpred": expr(i.Where),
	})
	w.indexDepends(r, i)
	w.functions(PgClassOID, i.OID, append(exprs, i.Where)...)
}

func (w *rowWriter) indexDepends(r *Relation, i *Index) {
	if i.Constraint != 0 {
		w.depend(PgClassOID, i.OID, 0, PgConstraintOID, i.Constraint, 0, 'i')
		return
	}
	plain := false
	for _, key := range i.Columns {
		if key.Num != 0 {
			plain = true
			w.depend(PgClassOID, i.OID, 0, PgClassOID, r.OID, key.Num, 'a')
		}
	}
	for _, num := range i.Include {
		w.depend(PgClassOID, i.OID, 0, PgClassOID, r.OID, num, 'a')
	}
	if !plain {
		w.depend(PgClassOID, i.OID, 0, PgClassOID, r.OID, 0, 'a')
	}
}

// indexOption returns the INDOPTION bits of a key column.
func indexOption(key IndexColumn) int16 {
	var bits int16
	if key.Desc {
		bits |= 1
	}
	if key.NullsFirst {
		bits |= 2
	}
	return bits
}

func (w *rowWriter) constraint(r *Relation, k *Constraint) {
	update, remove, match := byte(' '), byte(' '), byte(' ')
	if k.Kind == ForeignKey {
		update, remove, match = k.OnUpdate, k.OnDelete, k.Match
	}
	operators := null
	if k.Kind == Exclusion {
		operators = array(r.IndexByOID(k.Index).Excludes)
	}
	t, values := pgConstraint, cells{
		"oid": number(k.OID), "conname": text(k.Name), "connamespace": number(r.Schema), "contype": char(r.DeclaredKind(k)),
		"condeferrable": flag(k.Deferrable), "condeferred": flag(k.Deferred), "convalidated": flag(k.Validated), "conrelid": number(r.OID),
		"contypid": zero, "conindid": number(k.Index), "conparentid": number(k.Parent), "confrelid": number(k.RefRelation),
		"confupdtype": char(update), "confdeltype": char(remove), "confmatchtype": char(match), "conislocal": flag(!k.NotLocal),
		"coninhcount": number(k.Inherited), "connoinherit": flag(k.NoInherit || k.Kind != Check && k.Kind != NotNull && k.Parent == 0),
		"conkey": array(k.Columns), "confkey": array(k.RefColumns), "confdelsetcols": array(k.SetColumns), "conexclop": operators,
		"conbin": expr(k.Expr),
	}
	if w.level.Has(level.Catalogs) {
		t, values["conenforced"], values["conperiod"] = pgConstraint18, flag(!k.NotEnforced), flag(k.Period)
	}
	w.add(t, values)
	for _, num := range k.Columns {
		w.depend(PgConstraintOID, k.OID, 0, PgClassOID, r.OID, num, 'a')
	}
	if len(k.Columns) == 0 {
		w.depend(PgConstraintOID, k.OID, 0, PgClassOID, r.OID, 0, 'a')
	}
	w.functions(PgConstraintOID, k.OID, k.Expr)
	if k.Kind == ForeignKey {
		w.depend(PgConstraintOID, k.OID, 0, PgClassOID, k.Index, 0, 'n')
		for _, num := range k.RefColumns {
			w.depend(PgConstraintOID, k.OID, 0, PgClassOID, k.RefRelation, num, 'n')
		}
	}
}
