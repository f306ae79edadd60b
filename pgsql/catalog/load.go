package catalog

import (
	"cmp"
	"fmt"
	"slices"

	"polyreme/pgsql/level"
	"polyreme/pgsql/types"
)

// Query runs a query on the database file that is loaded and calls row for
// each of its rows. The values may be valid only during the call.
type Query func(sql string, params []types.Value, row func([]types.Value) error) error

// Load reads the schema of a database file. The file must be past Genesis, and
// all queries must see one state of it (a transaction).
func Load(query Query) (*Catalog, error) { return Empty().Next(query) }

// Next reads the schema as it is now, where c is one that the same database had
// before. It reads what has changed since, and shares the rest with c: each Edit
// gives what it changes the version that it makes (addVersions). Where c is the
// newer one, all is read.
func (c *Catalog) Next(query Query) (*Catalog, error) {
	l := &loader{
		query: query, base: c, versions: map[uint32]uint64{}, indexes: map[uint32]*Relation{}, rules: map[uint32]*Relation{},
		changes: newChanges(), source: "polyreme_relation_version",
	}
	steps := []struct {
		name string
		read func() error
	}{
		{"versions", l.readVersions},
		{"pg_namespace", l.readSchemas},
		{"pg_extension", l.readExtensions},
		{"pg_proc", l.readAlteredFunctions},
		{"types of extensions", l.listBrought},
		{"members of extensions", l.readMembers},
		{"pg_type", l.readTypes},
		{"pg_proc", l.readFunctions},
		{"pg_aggregate", l.readAggregations},
		{"pg_class", l.readClasses},
		{"arrays of rows", l.readArrayNames},
		{"pg_attribute", l.readColumns},
		{"pg_foreign_table", l.readForeignTables},
		{"pg_attrdef", l.readDefaults},
		{"pg_sequence", l.readSequences},
		{"pg_rewrite", l.readViews},
		{"pg_depend", l.readDepends},
		{"pg_index", l.readIndexes},
		{"pg_constraint", l.readConstraints},
		{"pg_trigger", l.readTriggers},
		{"pg_inherits", l.readParents},
		{"pg_partitioned_table", l.readPartitionKeys},
		{"pg_description", l.readComments},
		{"pg_policy", l.readPolicies},
		{"rules", l.readRules},
		{"entities", l.readEntities},
		{"privileges", l.readGrants},
		{"shared catalogs", l.readShared},
	}
	for _, step := range steps {
		if err := step.read(); err != nil {
			return nil, fmt.Errorf("load catalog: %s: %w", step.name, err)
		}
		if l.version == l.base.Version {
			return l.base, nil
		}
	}
	return l.finish(), nil
}

// loader makes the relations that have changed since base, row by row.
type loader struct {
	query    Query
	base     *Catalog
	version  uint64
	nextOID  uint32
	versions map[uint32]uint64
	source   string // the table or query that gives the version of each object
	after    int64  // objects of later versions are read
	changes
	indexes map[uint32]*Relation // index relations, as pg_class has them
	rules   map[uint32]*Relation // pg_rewrite OID to its view

	brought map[types.OID]*Type // the types of the extensions that have changed
}

// changed runs a query of the form "SELECT columns FROM (relations changed since
// base) from": the column relation is the OID of each.
func (l *loader) changed(columns, from string, row func([]types.Value) error) error {
	sql := "SELECT " + columns + " FROM " + l.source + " CROSS JOIN " + from + " WHERE version > ?1 AND relation <> 0"
	return l.query(sql, []types.Value{types.IntValue(l.after)}, row)
}

// Readers of a row's values.
func oidOf(v types.Value) uint32    { return uint32(v.Int64()) }
func shortOf(v types.Value) int16   { return int16(v.Int64()) }
func stringOf(v types.Value) string { return string(v.Bytes) }

func charOf(v types.Value) byte {
	if len(v.Bytes) == 0 {
		return 0
	}
	return v.Bytes[0]
}

// numbersOf decodes an array or vector of integers.
func numbersOf(v types.Value) []int64 {
	if v.IsNull() {
		return nil
	}
	var numbers []int64
	for r := types.ReadArray(v.Bytes); r.Next(); {
		numbers = append(numbers, r.Elem.Int64())
	}
	return numbers
}

func shortsOf(v types.Value) []int16 {
	var shorts []int16
	for _, n := range numbersOf(v) {
		shorts = append(shorts, int16(n))
	}
	return shorts
}

func textsOf(v types.Value) []string {
	if v.IsNull() {
		return nil
	}
	var texts []string
	for r := types.ReadArray(v.Bytes); r.Next(); {
		texts = append(texts, string(r.Elem.Bytes))
	}
	return texts
}

// readVersions finds out what has changed. What is not there any more stays nil.
func (l *loader) readVersions() error {
	err := l.query(`SELECT version FROM polyreme_relation_version WHERE relation = 0`, nil, func(v []types.Value) error {
		l.version = uint64(v[0].Int64())
		return nil
	})
	if l.version < l.base.Version {
		l.base = Empty()
	}
	if err != nil || l.version == l.base.Version {
		return err
	}
	state, err := readCatalogState(l.query)
	if err = cmp.Or(err, l.readLevel()); err != nil {
		return err
	}
	l.nextOID, l.after = state.nextOID, int64(l.base.Version)
	if state.systemVersion < allVersionedSince { // changes may have left no trace, so that all is read
		l.base, l.source, l.after = emptyAt(l.base.Level), withUnversionedSQL, -1
	}
	sql := `SELECT relation, version FROM ` + l.source + ` WHERE version > ?1`
	return l.query(sql, []types.Value{types.IntValue(l.after)}, func(v []types.Value) error {
		object := v[0].Int64()
		if object < 0 {
			l.comments[uint32(-object)], l.grants[uint32(-object)] = nil, nil
			return nil
		}
		l.versions[uint32(object)] = uint64(v[1].Int64())
		switch {
		case l.base.schemas[uint32(object)] != nil:
			l.schemas[uint32(object)] = nil
		case l.base.extensions[uint32(object)] != nil:
			l.extensions[uint32(object)] = nil
		case l.base.Entity(uint32(object)) != nil:
			l.entities[uint32(object)] = nil
		case types.IsDeclared(types.OID(object)):
			l.types[types.OID(object)] = nil
		case l.base.Function(uint32(object)) != nil:
			l.functions[uint32(object)] = nil
		case object > 0:
			l.relations[uint32(object)] = nil
		}
		return nil
	})
}

// catalogState is the row of polyreme_catalog.
type catalogState struct {
	nextOID       uint32
	systemVersion int64 // the syscat.Version of the system's rows; 0 where the table has no such column yet
}

func readCatalogState(query Query) (state catalogState, err error) {
	err = query(`SELECT * FROM polyreme_catalog`, nil, func(v []types.Value) error {
		if state.nextOID = oidOf(v[1]); len(v) > 2 {
			state.systemVersion = v[2].Int64()
		}
		return nil
	})
	return state, err
}

func (l *loader) readSchemas() error {
	return l.changed("oid, nspname, nspowner", "pg_namespace ON oid = relation", func(v []types.Value) error {
		s := &Schema{OID: oidOf(v[0]), Name: stringOf(v[1]), Owner: oidOf(v[2])}
		s.Version = l.versions[s.OID]
		l.schemas[s.OID] = s
		delete(l.relations, s.OID)
		return nil
	})
}

// schema returns the schema oid as it is now.
func (l *loader) schema(oid uint32) *Schema {
	if s, changed := l.schemas[oid]; changed {
		return s
	}
	return l.base.schemas[oid]
}

// classColumns are what readClasses and readIndexes read of pg_class.
const classColumns = `oid, relname, relnamespace, reltype, relowner, relpersistence, relkind, relnatts, reloptions,
	relhastriggers, relispopulated, relrowsecurity, relforcerowsecurity, relhassubclass, relpartbound,
	relreplident, relminmxid, relhasrules, reltablespace, reloftype, relhasindex, relam, relfrozenxid`

func (l *loader) readClasses() error {
	err := l.changed(classColumns, "pg_class ON oid = relation", func(v []types.Value) error {
		r, err := l.class(v)
		if err != nil {
			return err
		}
		if types.IsComposite(types.OID(r.RowType)) {
			r.ArrayType = r.RowType + 1
		} else if r.RowType != 0 { // of format 1, until the upgrade (format1.go)
			r.ArrayType = r.RowType - 1
		}
		if r.Kind != KindView && r.Kind != KindComposite {
			r.Physical = TablePhysical(r.OID)
		}
		if r.Stored() {
			r.RowID = RowIDColumn
		}
		l.relations[r.OID] = r
		return nil
	})
	if err != nil {
		return err
	}
	return l.changed(classColumns, "pg_index ON indrelid = relation CROSS JOIN pg_class ON oid = indexrelid", func(v []types.Value) error {
		r, err := l.class(v)
		l.indexes[oidOf(v[0])] = r
		return err
	})
}

// class makes a relation of its row of pg_class.
func (l *loader) class(v []types.Value) (*Relation, error) {
	r := &Relation{
		OID: oidOf(v[0]), Name: stringOf(v[1]), Schema: oidOf(v[2]), RowType: oidOf(v[3]), Owner: oidOf(v[4]),
		Persistence: charOf(v[5]), Kind: charOf(v[6]), Options: textsOf(v[8]), Tablespace: oidOf(v[18]), OfType: oidOf(v[19]),
		HasTriggers: v[9].Bool(), RowSecurity: RowSecurity{v[11].Bool(), v[12].Bool()}, Columns: make([]*Column, v[7].Int64()),
	}
	if r.HasSubclass, r.Bound = v[13].Bool(), parseBound(stringOf(v[14])); r.Kind == kindPartitioned {
		r.Kind = KindTable
	} else if r.Kind == kindForeign {
		r.Kind, r.Foreign = KindTable, &Foreign{}
	}
	r.HasRules, r.HadIndexes = r.Kind == KindTable && v[17].Bool(), v[20].Bool()
	if r.KeysDisabled = v[16].Int64() == keysDisabledMultiXact; r.Stored() && r.Foreign == nil && charOf(v[15]) != 'd' {
		r.ReplicaIdentity = charOf(v[15])
	}
	if method := oidOf(v[21]); r.Stored() && (method != HeapAccessMethodOID || charOf(v[6]) == kindPartitioned) {
		r.Method = method
	}
	if r.Versioned = r.OID >= FirstUserOID && v[22].Int64() == versionedFrozenXID; r.Kind == KindMatview {
		r.View = &View{Empty: !v[10].Bool()}
	}
	schema := l.schema(r.Schema)
	if schema == nil {
		return nil, fmt.Errorf("relation %d: no schema %d", r.OID, r.Schema)
	}
	r.SchemaName, r.Version = schema.Name, l.versions[r.OID]
	return r, nil
}

func (l *loader) readColumns() error {
	columns := `attrelid, attname, atttypid, attnum, atttypmod, attnotnull, attidentity, attgenerated,
		attisdropped, attcollation, attinhcount, attislocal, attmissingval, attcacheoff, attstattarget, attstorage, attcompression, attoptions, attfdwoptions`
	err := l.changed(columns, "pg_attribute ON attrelid = relation AND attnum > 0", func(v []types.Value) error {
		return l.column(l.relations[oidOf(v[0])], v)
	})
	if err != nil {
		return err
	}
	return l.changed(columns, "pg_index ON indrelid = relation CROSS JOIN pg_attribute ON attrelid = indexrelid", func(v []types.Value) error {
		return l.column(l.indexes[oidOf(v[0])], v)
	})
}

// column makes a column of r of its row of pg_attribute.
func (l *loader) column(r *Relation, v []types.Value) error {
	column := &Column{
		Name: stringOf(v[1]), Type: types.OID(oidOf(v[2])), Num: shortOf(v[3]), Typmod: int32(v[4].Int64()),
		NotNull: v[5].Bool(), Identity: charOf(v[6]), Generated: charOf(v[7]), Dropped: v[8].Bool(),
		Collation: oidOf(v[9]), Heritage: Heritage{shortOf(v[10]), !v[11].Bool()}, Missing: stringOf(v[12]),
	}
	if v[13].Int64() == unknownMissingOffset {
		column.Missing = MissingUnknown
	}
	if r == nil || int(column.Num) > len(r.Columns) {
		return fmt.Errorf("relation %d: no column %d", oidOf(v[0]), column.Num)
	}
	if types.IsDeclared(column.Type) {
		if domain := l.domain(column.Type); domain != nil {
			column.Domain = column.Type
			column.Type, column.Typmod = domain.Base()
		}
	}
	if r.Stored() && !column.Dropped {
		column.Physical = ColumnPhysical(column.Num)
	}
	r.Columns[column.Num-1] = column
	if readTuning(r, column, v[14:]); r.Foreign != nil {
		r.Foreign = r.Foreign.WithColumn(column.Num, textsOf(v[18]))
	}
	return nil
}

func (l *loader) readDefaults() error {
	return l.changed("oid, adrelid, adnum, adbin", "pg_attrdef ON adrelid = relation", func(v []types.Value) error {
		column := l.relations[oidOf(v[1])].ColumnByNum(shortOf(v[2]))
		column.Default, column.DefaultOID = stringOf(v[3]), oidOf(v[0])
		return nil
	})
}

func (l *loader) readSequences() error {
	columns := `seqrelid, seqtypid, seqstart, seqincrement, seqmax, seqmin, seqcache, seqcycle`
	return l.changed(columns, "pg_sequence ON seqrelid = relation", func(v []types.Value) error {
		r := l.relations[oidOf(v[0])]
		if r == nil {
			return fmt.Errorf("no sequence %d", v[0].Int64())
		}
		r.Sequence = &Sequence{
			Type: types.OID(oidOf(v[1])), Start: v[2].Int64(), Increment: v[3].Int64(), Max: v[4].Int64(),
			Min: v[5].Int64(), Cache: v[6].Int64(), Cycle: v[7].Bool(),
		}
		r.Columns = sequenceColumns()
		return nil
	})
}

func (l *loader) readViews() error {
	return l.changed("oid, ev_class, ev_action", "pg_rewrite ON ev_class = relation AND rulename = '_RETURN'", func(v []types.Value) error {
		r := l.relations[oidOf(v[1])]
		if r == nil {
			return fmt.Errorf("rule on no relation %d", v[1].Int64())
		}
		if r.View == nil {
			r.View = &View{}
		}
		r.View.SQL, r.View.RuleOID = stringOf(v[2]), oidOf(v[0])
		r.View.Check = CheckOption(r.Options)
		l.rules[r.View.RuleOID] = r
		return nil
	})
}

// readDepends reads what only pg_depend holds: which column owns a sequence,
// and what a view reads.
func (l *loader) readDepends() error {
	err := l.changed("objid, refobjid, refobjsubid, deptype",
		"pg_depend ON classid = 1259 AND objid = relation AND refclassid = 1259 AND deptype IN ('a', 'i')", func(v []types.Value) error {
			if r := l.relations[oidOf(v[0])]; r.Sequence != nil {
				r.Sequence.OwnedBy, r.Sequence.OwnedColumn, r.Sequence.Identity = oidOf(v[1]), shortOf(v[2]), charOf(v[3]) == 'i'
			}
			return nil
		})
	if err != nil {
		return err
	}
	l.ownSequences()
	return l.changed("objid, refobjid, refobjsubid, refclassid",
		"pg_rewrite ON ev_class = relation AND rulename = '_RETURN' CROSS JOIN pg_depend ON classid = 2618 AND objid = oid AND deptype = 'n'", func(v []types.Value) error {
			r, on := l.rules[oidOf(v[0])], oidOf(v[1])
			switch {
			case r.OID == on:
			case oidOf(v[3]) == PgConstraintOID:
				r.View.Keys = append(r.View.Keys, on)
			case oidOf(v[3]) != PgClassOID:
			default:
				r.View.Depends = append(r.View.Depends, ViewDependency{on, shortOf(v[2])})
			}
			return nil
		})
}

// ownSequences tells the columns of changed tables which sequences they own. pg_depend would
// say so, too, but among all that refers to the table: each foreign key is there.
func (l *loader) ownSequences() {
	own := func(s *Relation) {
		if table := l.relations[s.Sequence.OwnedBy]; table != nil {
			if column := table.ColumnByNum(s.Sequence.OwnedColumn); column != nil {
				column.OwnedSequence = s.OID
			}
		}
	}
	for oid, r := range l.relations { // in any order: a column owns one sequence
		if r != nil && r.Sequence != nil {
			own(r)
		}
		for _, oid := range l.base.ownedSequences.get(oid) {
			if _, changed := l.relations[oid]; !changed {
				own(l.base.relations.get(oid))
			}
		}
	}
}

func (l *loader) readIndexes() error {
	columns := `indexrelid, indrelid, indnkeyatts, indisunique, indnullsnotdistinct, indisprimary, indimmediate,
		indkey, indcollation, indclass, indoption, indexprs, indpred, relam, indisvalid, relpages, indisclustered, indisreplident, indisready`
	return l.changed(columns, "pg_index ON indrelid = relation CROSS JOIN pg_class ON oid = indexrelid", func(v []types.Value) error {
		relation, r := l.indexes[oidOf(v[0])], l.relations[oidOf(v[1])]
		if relation == nil || r == nil {
			return fmt.Errorf("index %d is incomplete", v[0].Int64())
		}
		i := &Index{
			OID: relation.OID, Table: r.OID, Name: relation.Name, Physical: IndexPhysical(relation.OID),
			Unique: v[3].Bool(), NullsNotDistinct: v[4].Bool(), Primary: v[5].Bool(), Deferrable: !v[6].Bool(),
			Where: stringOf(v[12]), Method: AccessMethodName(oidOf(v[13])), Options: relation.Options, Invalid: !v[14].Bool(),
			Clustered: v[16].Bool(), Identifies: v[17].Bool(), Tunings: ownTunings(relation), Tablespace: relation.Tablespace,
			HasSubclass: relation.HasSubclass,
		}
		if i.readForm(v[15].Int64()); !v[18].Bool() {
			i.Abandon()
		}
		l.indexKeys(relation, i, v)
		r.Indexes, r.HadIndexes = append(r.Indexes, i), false
		return nil
	})
}

// indexKeys fills the key and included columns of i from its row of pg_index
// and its own attributes.
func (l *loader) indexKeys(relation *Relation, i *Index, v []types.Value) {
	keys := int(v[2].Int64())
	collations, classes, options := numbersOf(v[8]), numbersOf(v[9]), numbersOf(v[10])
	exprs := splitExprs(stringOf(v[11]))
	for n, num := range numbersOf(v[7]) {
		if n >= keys {
			i.Include = append(i.Include, int16(num))
			continue
		}
		attribute := relation.Columns[n]
		key := IndexColumn{
			Num: int16(num), Name: attribute.Name, Type: attribute.Type, Typmod: attribute.Typmod,
			Desc: options[n]&1 != 0, NullsFirst: options[n]&2 != 0,
			OpClass: uint32(classes[n]), Options: relation.Tunings[attribute.Num].Options, Collation: uint32(collations[n]),
		}
		if num == 0 {
			key.Expr, exprs = exprs[0], exprs[1:]
		}
		i.Columns = append(i.Columns, key)
	}
}

func (l *loader) readConstraints() error {
	columns := `oid, conname, contype, condeferrable, condeferred, convalidated, conrelid, conindid, confrelid,
		confupdtype, confdeltype, confmatchtype, connoinherit, conkey, confkey, conbin, confdelsetcols, conexclop, conparentid, coninhcount, conislocal`
	if l.base.Level.Has(level.Catalogs) {
		columns += ", conenforced, conperiod"
	}
	return l.changed(columns, "pg_constraint ON conrelid = relation", func(v []types.Value) error {
		r := l.relations[oidOf(v[6])]
		if r == nil {
			return fmt.Errorf("constraint on no relation %d", v[6].Int64())
		}
		k := &Constraint{
			OID: oidOf(v[0]), Name: stringOf(v[1]), Kind: charOf(v[2]), Deferrable: v[3].Bool(), Deferred: v[4].Bool(),
			Validated: v[5].Bool(), Index: oidOf(v[7]), RefRelation: oidOf(v[8]),
			Columns: shortsOf(v[13]), RefColumns: shortsOf(v[14]), Expr: stringOf(v[15]), SetColumns: shortsOf(v[16]),
			Parent: oidOf(v[18]), Heritage: Heritage{shortOf(v[19]), !v[20].Bool()},
		}
		if l.base.Level.Has(level.Catalogs) {
			k.NotEnforced, k.Period = !v[21].Bool(), v[22].Bool()
		}
		switch k.Kind {
		case NotNull:
			k.NoInherit, r.ColumnByNum(k.Columns[0]).NotNull = v[12].Bool(), k.Validated
			r.NotNulls = append(r.NotNulls, k)
			return nil
		case ForeignKey:
			k.OnUpdate, k.OnDelete, k.Match = charOf(v[9]), charOf(v[10]), charOf(v[11])
		case Check:
			k.NoInherit = v[12].Bool()
		default: // without a parent it goes without saying
			k.NoInherit = v[12].Bool() && k.Parent != 0
		}
		if i := r.IndexByOID(k.Index); i != nil && k.OwnsIndex() {
			if i.Constraint = k.OID; k.Period {
				i.Temporal, i.Unique, i.Primary, k.Kind = k.Kind, false, false, Exclusion
			}
			for _, op := range numbersOf(v[17]) {
				i.Excludes = append(i.Excludes, types.OID(op))
			}
		}
		r.Constraints = append(r.Constraints, k)
		return nil
	})
}

func (l *loader) readComments() error {
	return l.changed("objoid, classoid, objsubid, description", "pg_description ON objoid = -relation", func(v []types.Value) error {
		oid := oidOf(v[0])
		l.comments[oid] = setComment(l.comments[oid], comment{oidOf(v[1]), int32(v[2].Int64()), stringOf(v[3])})
		return nil
	})
}

// finish puts what was read into the catalog.
func (l *loader) finish() *Catalog {
	for _, r := range l.relations { // in any order: it makes a map
		if r == nil {
			continue
		}
		if r.View != nil {
			slices.SortFunc(r.View.Depends, func(a, b ViewDependency) int {
				return cmp.Or(cmp.Compare(a.Relation, b.Relation), cmp.Compare(a.Column, b.Column))
			})
			slices.Sort(r.View.Keys)
		}
		r.SortTriggers()
		slices.SortFunc(r.Indexes, func(a, b *Index) int { return cmp.Compare(a.OID, b.OID) })
		for _, list := range [...][]*Constraint{r.Constraints, r.NotNulls} {
			slices.SortFunc(list, func(a, b *Constraint) int { return cmp.Compare(a.OID, b.OID) })
		}
	}
	next := l.base.with(&l.changes, l.version, l.nextOID)
	next.withAuthority(&l.changes)
	return next
}
