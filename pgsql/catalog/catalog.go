package catalog

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/level"
	"polyreme/pgsql/types"
)

// FirstUserOID is the first OID that user objects get, as in PostgreSQL.
const FirstUserOID uint32 = 16384

// OIDs of PostgreSQL's own objects that code names.
const (
	PgCatalogOID             uint32 = 11
	DefaultCollationOID      uint32 = 100
	PgToastOID               uint32 = 99
	PublicOID                uint32 = 2200
	BootstrapUserOID         uint32 = 10   // the superuser "postgres"
	DatabaseOID              uint32 = 5    // the first database
	HeapAccessMethodOID      uint32 = 2    // pg_am "heap"
	BtreeAccessMethodOID     uint32 = 403  // pg_am "btree"
	HashAccessMethodOID      uint32 = 405  // pg_am "hash"
	PgTypeOID                uint32 = 1247 // class OIDs, as pg_depend and pg_description use them
	PgAttributeOID           uint32 = 1249
	PgProcOID                uint32 = 1255
	PgClassOID               uint32 = 1259
	PgDatabaseOID            uint32 = 1262
	PgAuthIDOID              uint32 = 1260
	PgAttrdefOID             uint32 = 2604
	PgConstraintOID          uint32 = 2606
	PgLargeObjectOID         uint32 = 2613
	PgLargeObjectMetadataOID uint32 = 2995
	PgNamespaceOID           uint32 = 2615
	PgRewriteOID             uint32 = 2618
)

// FilenodeStep is what CLUSTER and its kin add to relfilenode, since older snapshots keep their rows. Any other change of it
// tells them that the rows are gone.
const FilenodeStep = 1 << 24

// Relation kinds (pg_class.relkind).
const (
	KindTable     byte = 'r'
	KindIndex     byte = 'i'
	KindSequence  byte = 'S'
	KindView      byte = 'v'
	KindMatview   byte = 'm'
	KindToast     byte = 't'
	KindComposite byte = 'c'
)

// Constraint kinds (pg_constraint.contype).
const (
	PrimaryKey byte = 'p'
	Unique     byte = 'u'
	Check      byte = 'c'
	ForeignKey byte = 'f'
	Exclusion  byte = 'x'
	ByTrigger  byte = 't'
	NotNull    byte = 'n' // from level 18 on; see not_null.go
)

// Catalog is the schema of the database at one version.
type Catalog struct {
	Version uint64      // schema version; every DDL entry makes the next one
	NextOID uint32      // from which on OIDs are free, where nobody else takes any
	Level   level.Level // of the file; see level.go

	schemas   map[uint32]*Schema
	relations *versioned[uint32, *Relation] // tables, views, sequences and the derived index relations
	types     *versioned[types.OID, *Type]
	functions *versioned[uint32, *Function]

	extensions map[uint32]*Extension
	comments   *versioned[uint32, []comment] // by the OID of what they are on
	grants     *versioned[uint32, []grant]   // the same
	entities
	*Shared
	authority

	local      *Local   // the relations that only one session has, or nil
	replicated *Catalog // the same catalog without them, or nil

	// Derived from the above.
	schemaNames    map[string]*Schema
	relationNames  *versioned[objectName, *Relation]
	typeNames      *versioned[objectName, *Type]
	functionNames  *versioned[objectName, []*Function]
	constraintHome *versioned[uint32, uint32]  // constraint or trigger to its relation
	constraintUses *versioned[objectName, int] // how many constraints of the schema have the name
	dependents
}

// dependents are the relations that hang on others.
type dependents struct {
	referencing    *versioned[uint32, []uint32] // table to the relations with foreign keys to it, sorted
	viewsOver      *versioned[uint32, []uint32] // relation to the views that read it, sorted
	children       *versioned[uint32, []uint32] // table to those that inherit from it, sorted
	ownedSequences *versioned[uint32, []uint32] // table to the sequences that its columns own, sorted
}

type objectName struct {
	schema uint32
	name   string
}

func (n objectName) compare(o objectName) int {
	if n.schema != o.schema {
		return cmp.Compare(n.schema, o.schema)
	}
	return strings.Compare(n.name, o.name)
}

// Schema is a namespace.
type Schema struct {
	OID    uint32
	Name   string
	Owner  uint32
	System bool // made at genesis, except public

	Version uint64 // schema version of its last change
}

// Relation is what pg_class lists: a table, view, sequence or index. An index
// is a Relation too, derived from its table's Indexes, so that names resolve.
type Relation struct {
	OID         uint32
	Schema      uint32
	SchemaName  string
	Name        string
	Kind        byte   // KindTable, ...
	Persistence byte   // 'p', 'u', 't'
	Physical    string // name in SQLite; "" for views, which the planner expands
	RowID       string // physical name of the rowid alias column: "rid" or the integer primary key's
	Owner       uint32
	RowType     uint32 // composite type of its rows, 0 for sequences and indexes
	OfType      uint32 // of a typed table: the composite type that has its columns
	ArrayType   uint32 // array over RowType
	ArrayName   string // its name, unless that is the usual one: Name after an underscore
	Columns     []*Column
	Constraints []*Constraint // in the order of creation
	NotNulls    []*Constraint // the same for those of the kind NotNull, which Constraints lacks
	Indexes     []*Index      // in the order of creation
	HadIndexes  bool          // it has none, but relhasindex says so until VACUUM
	View        *View         // KindView, KindMatview
	Sequence    *Sequence     // KindSequence
	Index       *Index        // KindIndex
	Foreign     *Foreign      // of a foreign table, whose kind is KindTable; it is replaced, not changed
	Rule        *Rule         // KindRule; it is replaced, not changed
	HasRules    bool          // a table has or had some
	Policy      *Policy       // KindPolicy; it is replaced, not changed
	Options     []string      // reloptions, "fillfactor=70"
	Version     uint64        // schema version of its last change
	System      bool
	Triggers    []*Trigger // by name
	HasTriggers bool       // relhastriggers: it has or had some, or a foreign key at either end
	RowSecurity RowSecurity
	Tunings     Tunings
	Tablespace  uint32 // 0 for that of the database
	Method      uint32 // the user-defined access method of a table, or any that a partitioned one names; else 0
	// ReplicaIdentity is relreplident, 0 for the default.
	ReplicaIdentity byte
	// KeysDisabled tells that DISABLE TRIGGER ALL keeps writes to the table from checking foreign keys, at either end, and
	// from their actions.
	KeysDisabled bool
	// Versioned tells that its stored rows have VersionColumn.
	Versioned bool
	Lineage
}

// RowSecurity is relrowsecurity and relforcerowsecurity. Neither binds a superuser.
type RowSecurity struct{ Enabled, Forced bool }

// Stored tells whether the relation has rows of its own: it is a table or a materialized view.
func (r *Relation) Stored() bool { return r.Kind == KindTable || r.Kind == KindMatview }

// WithIndexes returns the OIDs of a table and of its indexes.
func (r *Relation) WithIndexes() []uint32 {
	all := []uint32{r.OID}
	for _, i := range r.Indexes {
		all = append(all, i.OID)
	}
	return all
}

// Column is a row of pg_attribute. Columns[i].Num is i+1: dropped ones stay.
type Column struct {
	Num           int16
	Name          string
	Type          types.OID
	Typmod        int32
	Domain        types.OID // that it was declared with, 0 for none: Type is what its values have
	NotNull       bool
	Default       string // PostgreSQL expression text; "" none; of a generated column its expression
	DefaultOID    uint32 // OID of the pg_attrdef row
	Identity      byte   // 'a' always, 'd' by default, 0
	Generated     byte   // 's' stored, Virtual, 0
	Dropped       bool
	Physical      string // "" when dropped
	Collation     uint32
	OwnedSequence uint32 // the serial or identity sequence, 0 none
	// Missing is attmissingval, a stored text[] with the value that ADD COLUMN gave to the rows that were there.
	// It is "" where they got NULL, and MissingUnknown where they got something else than a constant.
	Missing string
	// Shown is SQLite's SQL for the value of a column of the system over $1, which is what it stores. It is "" where both are the same.
	Shown string
	Heritage
}

// Virtual is Column.Generated of a virtual generated column. It is computed when it is read, and SQLite's column is NULL in all rows.
const Virtual byte = 'v'

// IsVirtual tells whether the column is such a one.
func (c *Column) IsVirtual() bool { return c.Generated == Virtual && !c.Dropped }

// HasValue is the condition that the column is not NULL. IS NOT NULL would look into a row.
func (c *Column) HasValue() string { return "(pg_catalog.num_nulls(" + QuoteIdent(c.Name) + ") = 0)" }

// MissingUnknown is a value of Column.Missing.
const MissingUnknown = "{}"

// Constraint is a row of pg_constraint.
type Constraint struct {
	OID         uint32
	Name        string
	Kind        byte // PrimaryKey, Unique, Check, ForeignKey
	Columns     []int16
	Index       uint32 // its own index; of a foreign key, the referenced one's
	Expr        string // Check: PostgreSQL expression text
	RefRelation uint32
	RefColumns  []int16
	OnDelete    byte // 'a' no action, 'r' restrict, 'c' cascade, 'n' set null, 'd' set default
	OnUpdate    byte
	SetColumns  []int16 // of ON DELETE SET NULL (…) and SET DEFAULT (…); nil for all
	Match       byte    // 's' simple, 'f' full
	Deferrable  bool
	Deferred    bool
	Validated   bool
	NotEnforced bool // of a check or a foreign key; it is not Validated either
	Period      bool // the last column of a temporal key, or of a foreign key to one, is a range
	NoInherit   bool
	Parent      uint32 // of a partition's key or foreign key: that of the partitioned table
	Heritage
}

// Physical returns the name of a check or foreign key constraint in SQLite.
func (c *Constraint) Physical() string {
	if c.Kind == Check {
		return "k" + strconv.FormatUint(uint64(c.OID), 10)
	}
	return "f" + strconv.FormatUint(uint64(c.OID), 10)
}

// IndexColumn is one key column of an index.
type IndexColumn struct {
	Num        int16  // 0 for an expression
	Expr       string // PostgreSQL expression text
	Name       string // its name as an attribute of the index
	Type       types.OID
	Typmod     int32
	Desc       bool
	NullsFirst bool
	OpClass    uint32
	Options    string // of the operator class, as Tuning.Options
	Collation  uint32
}

// Index is a row of pg_index.
type Index struct {
	OID              uint32
	Table            uint32
	Name             string
	Physical         string // "" where it is only in the catalog (the primary key that is the rowid)
	Columns          []IndexColumn
	Include          []int16
	Unique           bool
	Primary          bool
	NullsNotDistinct bool
	Deferrable       bool        // backs a deferrable constraint: indimmediate is false
	Where            string      // PostgreSQL expression text of a partial index
	BRINTree         bool        // it is a BRIN index, or an SP-GiST index of a text, that is kept as a b-tree
	Shapes           bool        // of an inverted one: it has its keys of geometric types
	Method           string      // "btree", "hash", ...
	Inverted         bool        // Physical is a table (inverted.go)
	Computed         bool        // its expressions and its predicate are hidden columns (computed.go)
	StopsEarly       bool        // of a unique one: its expressions mean what they mean in a query (plan/format5.go)
	Exact            bool        // its keys are under a types.Order.ExactCollation where a constraint needs that, and its columns need not be in their types.KeyForm
	Constraint       uint32      // the constraint that it backs, 0 none
	Excludes         []types.OID // of an EXCLUDE constraint: the operator of each key
	Temporal         byte        // PrimaryKey or Unique where the EXCLUDE constraint was declared as such a key, WITHOUT OVERLAPS
	Parent           uint32      // of a partition's index: the one that it is attached to, 0 none
	HasSubclass      bool        // of a partitioned table's: it has or had some attached
	Invalid          bool        // of a partitioned table's: some partitions have none attached yet; of another: it is Unbuilt, or a superuser has hidden it
	Unbuilt          bool        // CREATE INDEX CONCURRENTLY has failed: it has no entries, and Unique is false
	UniqueOnceBuilt  bool        // of such an index: it was declared UNIQUE
	Clustered        bool        // CLUSTER has named it last; that does not order any rows
	Options          []string
	Tablespace       uint32  // 0 for that of the database
	Identifies       bool    // REPLICA IDENTITY names it
	Tunings          Tunings // of its expressions
}

// Sequence is a row of pg_sequence; its state lives in polyreme_sequence.
type Sequence struct {
	Type        types.OID
	Start       int64
	Increment   int64
	Min         int64
	Max         int64
	Cache       int64
	Cycle       bool
	OwnedBy     uint32 // table, 0 none
	OwnedColumn int16
	Identity    bool // owned by an identity column (internal dependency)
}

// View is the definition of a view; its columns are the relation's.
type View struct {
	SQL     string // canonical PostgreSQL text of the query, without the final semicolon
	RuleOID uint32 // OID of the pg_rewrite row
	Depends []ViewDependency
	Keys    []uint32 // primary keys that its grouping relies on, ordered
	Check   byte     // 'l' local, 'c' cascaded, 0
	Empty   bool     // KindMatview: it has not been filled, and cannot be read
}

// CheckOption is View.Check as the options of a view have it.
func CheckOption(options []string) byte {
	for _, option := range options {
		if level, ok := strings.CutPrefix(option, "check_option="); ok {
			return level[0]
		}
	}
	return 0
}

// Says tells whether a relation, which may be nil, has a boolean option on.
func (r *Relation) Says(option string) bool {
	return r != nil && slices.ContainsFunc(r.Options, func(item string) bool {
		name, value, _ := strings.Cut(item, "=")
		v, err := types.ParseText(types.BoolOID, -1, []byte(value), nil)
		return name == option && err == nil && v.Bool()
	})
}

// ViewDependency is a column that a view reads; column 0 is the whole relation.
type ViewDependency struct {
	Relation uint32
	Column   int16
}

// Type is a user-defined type: the row type of a relation ('c'), an enum ('e'), a domain ('d'),
// or an array over one ('b').
type Type struct {
	OID       types.OID
	Schema    uint32
	Name      string
	Kind      byte // typtype
	Elem      types.OID
	Array     types.OID
	ArrayName string // of an enum or a domain
	Relation  uint32 // of a row type
	Extension uint32 // that brought it, 0 for none
	Owner     uint32
	Version   uint64

	Enum *types.Enum
	Form *BaseForm // of a base type that a schema declares; it is replaced, never changed

	// Subtype is the domain that the bounds of a type of ranges have, or 0.
	Subtype types.OID

	// Of a domain:
	Base        types.OID // that it is over, which may be a domain
	Typmod      int32
	Collation   uint32
	NotNull     bool
	Default     string // PostgreSQL expression text, "" for none
	DefaultText string // what clients were shown of it when it was set
	Checks      []*Constraint
	NotNullBy   *Constraint // the constraint that NotNull is from level 18 on; it is replaced, not changed
}

// TablePhysical returns the SQLite name of the user table oid.
func TablePhysical(oid uint32) string { return "t" + strconv.FormatUint(uint64(oid), 10) }

// ColumnPhysical returns the SQLite name of the column num of a user table.
func ColumnPhysical(num int16) string { return "c" + strconv.Itoa(int(num)) }

// IndexPhysical returns the SQLite name of the user index oid.
func IndexPhysical(oid uint32) string { return "i" + strconv.FormatUint(uint64(oid), 10) }

// RowIDColumn is the hidden rowid column of tables without an integer primary key.
const RowIDColumn = "rid"

// SettleRowID sets RowID: the column of a primary key over a single integer
// column is SQLite's rowid itself, and its index exists in the catalog only;
// any other table has a hidden column. Indexes that are not Kept exist in the catalog only, too.
// ADD and DROP PRIMARY KEY rebuild the
// table where that changes.
func (r *Relation) SettleRowID() {
	if !r.Stored() || r.System {
		return
	}
	r.RowID = RowIDColumn
	for _, i := range r.Indexes {
		i.Physical = ""
		if i.Kept() {
			i.Physical = IndexPhysical(i.OID)
		}
	}
	k := r.PrimaryKey()
	if k == nil || len(k.Columns) != 1 || k.Deferrable {
		return
	}
	column := r.Columns[k.Columns[0]-1]
	switch column.Type {
	case types.Int2OID, types.Int4OID, types.Int8OID:
		r.RowID = column.Physical
		if i := r.IndexByOID(k.Index); i != nil {
			i.Physical = ""
		}
	}
}

// IndexesExpressions tells whether the relation, which may be nil, has a partial index or one over an expression.
func (r *Relation) IndexesExpressions() bool {
	return r != nil && slices.ContainsFunc(r.Indexes, func(i *Index) bool { return i.Where != "" || i.HasColumn(0) })
}

// HasColumn tells whether one of its keys is that column; for 0, an expression.
func (i *Index) HasColumn(num int16) bool {
	return slices.ContainsFunc(i.Columns, func(c IndexColumn) bool { return c.Num == num })
}

// GonePhysical is the name of a table that only a transaction has. It keeps rows of another which its snapshot shows, though
// they had to make way for new ones.
func GonePhysical(table uint32) string { return "gone_" + TablePhysical(table) }

// GoneRowID is the rowid that queries give for each of them.
const GoneRowID = -1<<63 + 1

// TableOID is the inverse of TablePhysical. It tells whether a name is that of a table.
func TableOID(name string) (uint32, bool) {
	if len(name) < 2 || name[0] != 't' {
		return 0, false
	}
	oid, err := strconv.ParseUint(name[1:], 10, 32)
	return uint32(oid), err == nil
}
