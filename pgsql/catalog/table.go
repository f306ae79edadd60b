package catalog

import (
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/types"
)

// table is one of the pg_* tables as Edit writes it: its columns in the order
// of a row's values, and which of them identify a row.
type table struct {
	name    string
	columns []string
	key     []int // places of the identifying columns
}

// row is one row of a pg_* table.
type row struct {
	table  *table
	values []types.Value
}

// newTable describes a table; the columns marked by a final * identify a row.
func newTable(name, columns string) *table {
	t := &table{name: name, columns: strings.Fields(columns)}
	for i, column := range t.columns {
		if bare, ok := strings.CutSuffix(column, "*"); ok {
			t.columns[i] = bare
			t.key = append(t.key, i)
		}
	}
	return t
}

// The tables that record user objects. They are constants in all but name.
var (
	pgNamespace = newTable("pg_namespace", `oid* nspname nspowner nspacl`)

	pgClass = newTable("pg_class", `oid* relname relnamespace reltype reloftype relowner relam relfilenode
		reltablespace relpages reltuples relallvisible reltoastrelid relhasindex relisshared relpersistence
		relkind relnatts relchecks relhasrules relhastriggers relhassubclass relrowsecurity relforcerowsecurity
		relispopulated relreplident relispartition relrewrite relfrozenxid relminmxid relacl reloptions relpartbound`)

	pgAttribute = newTable("pg_attribute", `attrelid* attname atttypid attstattarget attlen attnum* attndims
		attcacheoff atttypmod attbyval attalign attstorage attcompression attnotnull atthasdef atthasmissing
		attidentity attgenerated attisdropped attislocal attinhcount attcollation attacl attoptions attfdwoptions
		attmissingval`)

	pgAttrdef = newTable("pg_attrdef", `oid* adrelid adnum adbin`)

	pgType = newTable("pg_type", `oid* typname typnamespace typowner typlen typbyval typtype typcategory
		typispreferred typisdefined typdelim typrelid typsubscript typelem typarray typinput typoutput typreceive
		typsend typmodin typmodout typanalyze typalign typstorage typnotnull typbasetype typtypmod typndims
		typcollation typdefaultbin typdefault typacl`)

	pgEnum = newTable("pg_enum", `oid* enumtypid enumsortorder enumlabel`)

	pgProc = newTable("pg_proc", `oid* proname pronamespace proowner prolang procost prorows provariadic prosupport prokind
		prosecdef proleakproof proisstrict proretset provolatile proparallel pronargs pronargdefaults prorettype proargtypes
		proallargtypes proargmodes proargnames proargdefaults protrftypes prosrc probin prosqlbody proconfig proacl`)

	pgIndex = newTable("pg_index", `indexrelid* indrelid indnatts indnkeyatts indisunique indnullsnotdistinct
		indisprimary indisexclusion indimmediate indisclustered indisvalid indcheckxmin indisready indislive
		indisreplident indkey indcollation indclass indoption indexprs indpred`)

	pgConstraint = newTable("pg_constraint", `oid* conname connamespace contype condeferrable condeferred
		convalidated conrelid contypid conindid conparentid confrelid confupdtype confdeltype confmatchtype
		conislocal coninhcount connoinherit conkey confkey conpfeqop conppeqop conffeqop confdelsetcols conexclop
		conbin`)

	// pgConstraint18 has the columns that level 18 adds to that table.
	pgConstraint18 = &table{pgConstraint.name, append(slices.Clip(pgConstraint.columns), "conenforced", "conperiod"), pgConstraint.key}

	pgSequence = newTable("pg_sequence", `seqrelid* seqtypid seqstart seqincrement seqmax seqmin seqcache seqcycle`)

	pgRewrite = newTable("pg_rewrite", `oid* rulename ev_class ev_type ev_enabled is_instead ev_qual ev_action`)

	pgDescription = newTable("pg_description", `objoid* classoid* objsubid* description`)

	pgDepend = newTable("pg_depend", `classid* objid* objsubid* refclassid* refobjid* refobjsubid* deptype*`)
)

// identity returns the identifying values of r as a map key.
func (r *row) identity() string {
	b := append(make([]byte, 0, 64), r.table.name...)
	for _, i := range r.table.key {
		v := r.values[i]
		b = append(b, 0)
		if v.Kind == types.Int {
			b = strconv.AppendInt(b, v.Int64(), 10)
		} else {
			b = append(b, v.Bytes...)
		}
	}
	return string(b)
}

// named returns the columns with some places.
func (t *table) named(places []int) []string {
	names := make([]string, len(places))
	for i, place := range places {
		names[i] = t.columns[place]
	}
	return names
}

func appendSeparated(b []byte, i int, separator string) []byte {
	if i == 0 {
		return b
	}
	return append(b, separator...)
}
