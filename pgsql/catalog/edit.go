package catalog

import (
	"errors"
	"math"
	"slices"

	"polyreme/pgsql/types"
)

// Edit is a change of the schema in the making: a DDL statement takes one
// from the current Catalog, changes its objects, and ends with Catalog (the
// next version) and Operations (the rows of pg_catalog that record it).
//
// Objects got from the Edit's own methods (Table, NewTable, ...) may be
// changed freely until Catalog is called; objects of the base Catalog must not.
type Edit struct {
	base     *Catalog
	oids     *OIDs
	reserved bool // oids are not all that are free

	changes
	restarts []SequenceRestart
	rewrites []Rewrite    // that Operations has found
	names    []UniqueName // the same

	onlyUsed    map[uint32]bool // relations that count as changed only because others come to refer to them
	keepsGrants bool            // its new relations have their privileges already, and get no default ones

	done *Catalog
}

// SequenceRestart sets the state of a sequence.
type SequenceRestart struct {
	Sequence uint32
	Value    int64
	Called   bool
}

// OIDs are reserved for new objects: nobody else gives them out.
type OIDs struct{ Next, End uint32 }

// ErrNeedsOIDs is the panic of an Edit that needs more OIDs than are reserved.
var ErrNeedsOIDs = errors.New("catalog: reserved OIDs are used up")

// Edit starts a change of the schema.
func (c *Catalog) Edit() *Edit {
	e := &Edit{base: c, oids: &OIDs{Next: c.NextOID, End: math.MaxUint32}, changes: newChanges(), onlyUsed: map[uint32]bool{}}
	e.Defaults = c.Defaults
	return e
}

// Base returns the Catalog that the Edit started from.
func (e *Edit) Base() *Catalog { return e.base }

// Version returns the schema version that the Edit makes.
func (e *Edit) Version() uint64 { return e.base.Version + 1 }

// Take makes new objects get their OIDs from those that are reserved: other changes
// of the schema may be in the making at the same time.
func (e *Edit) Take(from *OIDs) { e.oids, e.reserved = from, true }

// NewOID returns an OID for a new object.
func (e *Edit) NewOID() uint32 {
	if e.oids.Next >= e.oids.End {
		panic(ErrNeedsOIDs)
	}
	oid := e.oids.Next
	e.oids.Next++
	return oid
}

// Schema returns the schema name as it now is, or nil.
func (e *Edit) Schema(name string) *Schema {
	for _, s := range sortedValues(e.schemas) {
		if s != nil && s.Name == name {
			return s
		}
	}
	s := e.base.schemaNames[name]
	if s == nil {
		return nil
	}
	if _, changed := e.schemas[s.OID]; changed {
		return nil // dropped or renamed
	}
	return s
}

// NewSchema creates a schema.
func (e *Edit) NewSchema(name string, owner uint32) *Schema {
	if _, temporary := TemporaryNumber(name); temporary { // as in PostgreSQL
		owner = BootstrapUserOID
	}
	s := &Schema{OID: e.NewOID(), Name: name, Owner: owner}
	e.schemas[s.OID] = s
	return s
}

// DropSchema drops an empty schema.
func (e *Edit) DropSchema(oid uint32) {
	e.schemas[oid] = nil
	e.dropComments(PgNamespaceOID, oid)
	e.dropPublished(oid)
}

// RenameSchema gives the schema a new name.
func (e *Edit) RenameSchema(oid uint32, name string) {
	s := *e.base.schemas[oid]
	s.Name = name
	e.schemas[oid] = &s
	for _, r := range e.base.relations.all() {
		if r.Schema == oid && r.Kind != KindIndex {
			e.Relation(r.OID).SchemaName = name
		}
	}
	for _, f := range e.base.Functions() {
		if f.SchemaOID == oid && f.Extension == 0 {
			e.Function(uint32(f.OID)).Schema = name
		}
	}
	for _, x := range e.base.Extensions() {
		if x.Schema == oid {
			e.Extension(x.OID) // its functions have the name
		}
	}
}

// Relation returns the relation oid for change, or nil where there is none.
// An index relation is changed through its table (see Index).
func (e *Edit) Relation(oid uint32) *Relation {
	if r, ok := e.relations[oid]; ok {
		return r
	}
	r := e.base.relations.get(oid)
	if r == nil {
		return nil
	}
	if r.Kind == KindIndex {
		panic("catalog: index " + r.Name + " is changed through its table")
	}
	c := r.clone()
	e.relations[oid] = c
	return c
}

// Index returns the table of the index oid and the index, both for change.
func (e *Edit) Index(oid uint32) (*Relation, *Index) {
	for _, r := range e.relations { // in any order: one has it
		if r != nil {
			if i := r.IndexByOID(oid); i != nil {
				return r, i
			}
		}
	}
	i := e.base.Index(oid)
	if i == nil {
		return nil, nil
	}
	r := e.Relation(i.Table)
	if r == nil {
		return nil, nil
	}
	return r, r.IndexByOID(oid)
}

// Peek returns the relation oid as it now is, without marking it changed.
func (e *Edit) Peek(oid uint32) *Relation {
	if r, ok := e.relations[oid]; ok {
		return r
	}
	return e.base.relations.get(oid)
}

// ConstraintNameTaken tells whether a relation of the schema has a constraint of that name now.
func (e *Edit) ConstraintNameTaken(schema uint32, name string) bool {
	has := func(r *Relation) bool { return r != nil && r.Schema == schema && r.Constraint(name) != nil }
	unchanged := e.base.constraintUses.get(objectName{schema, name})
	for oid, r := range e.relations { // in any order: it counts
		if has(r) {
			return true
		}
		if has(e.base.RelationByOID(oid)) {
			unchanged--
		}
	}
	return unchanged > 0
}

// NameTaken tells whether the schema has a relation (table, index, view,
// sequence) of that name now.
func (e *Edit) NameTaken(schema uint32, name string) bool {
	for _, r := range e.relations { // in any order: one is enough
		if r == nil || r.Schema != schema {
			continue
		}
		if r.Name == name {
			return true
		}
		for _, i := range r.Indexes {
			if i.Name == name {
				return true
			}
		}
	}
	r := e.base.Relation(schema, name)
	if r == nil {
		return false
	}
	home := r.OID
	if r.Index != nil {
		home = r.Index.Table
	}
	_, changed := e.relations[home]
	return !changed // a changed one was looked at above
}

// Made returns the relation of that name which the Edit has created, or nil. A statement creates them in one schema.
func (e *Edit) Made(name string) *Relation {
	for oid, r := range e.relations { // in any order: there is only one
		if r != nil && r.Name == name && e.base.relations.get(oid) == nil {
			return r
		}
	}
	return nil
}

// NewTable creates a table without columns in the schema.
func (e *Edit) NewTable(schema *Schema, name string, owner uint32) *Relation {
	r := e.newRelation(schema, name, owner, KindTable)
	r.Physical = TablePhysical(r.OID)
	r.RowID = RowIDColumn
	e.newRowType(r)
	return r
}

// NewView creates a view without columns in the schema.
func (e *Edit) NewView(schema *Schema, name string, owner uint32, view *View) *Relation {
	r := e.newRelation(schema, name, owner, KindView)
	e.newRowType(r)
	view.RuleOID = e.NewOID()
	r.View = view
	return r
}

// Materialize makes a new table the rows of a view.
func (e *Edit) Materialize(r *Relation, view *View) {
	r.Kind = KindMatview
	view.RuleOID = e.NewOID()
	r.View = view
}

// NewSequence creates a sequence in the schema, and its state.
func (e *Edit) NewSequence(schema *Schema, name string, owner uint32, s *Sequence) *Relation {
	r := e.newRelation(schema, name, owner, KindSequence)
	r.Physical = TablePhysical(r.OID)
	r.Sequence = s
	r.Columns = sequenceColumns()
	e.restarts = append(e.restarts, SequenceRestart{Sequence: r.OID, Value: s.Start})
	return r
}

// RestartSequence sets the state of a sequence (ALTER SEQUENCE RESTART).
func (e *Edit) RestartSequence(oid uint32, value int64, called bool) {
	e.restarts = append(e.restarts, SequenceRestart{Sequence: oid, Value: value, Called: called})
}

func (e *Edit) newRelation(schema *Schema, name string, owner uint32, kind byte) *Relation {
	r := &Relation{
		OID:         e.NewOID(),
		Schema:      schema.OID,
		SchemaName:  schema.Name,
		Name:        name,
		Kind:        kind,
		Persistence: 'p',
		Owner:       owner,
	}
	if _, temporary := TemporaryNumber(schema.Name); temporary {
		r.Persistence = 't'
	}
	e.relations[r.OID] = r
	return r
}

// newRowType gives r its composite type and the array over it.
func (e *Edit) newRowType(r *Relation) {
	e.NewOID() // the objects after it are numbered as in PostgreSQL
	e.NewOID()
	r.setArrayName(e.ArrayName(r.Schema, r.Name))
	r.RowType = uint32(types.CompositeOID(r.OID))
	r.ArrayType = r.RowType + 1
}

// NewColumn appends a column to the table or view. Its remaining fields are
// the caller's to fill.
func (e *Edit) NewColumn(r *Relation, name string, typ types.OID, typmod int32) *Column {
	column := &Column{
		Num:       int16(len(r.Columns) + 1),
		Name:      name,
		Type:      typ,
		Typmod:    typmod,
		Collation: TypeCollation(typ),
	}
	if r.Kind == KindTable {
		column.Physical = ColumnPhysical(column.Num)
	}
	r.Columns = append(r.Columns, column)
	return column
}

// SetDefault sets or, with "", drops the default of a column.
func (e *Edit) SetDefault(column *Column, expr string) {
	column.Default = expr
	switch {
	case expr == "":
		column.DefaultOID = 0
	case column.DefaultOID == 0:
		column.DefaultOID = e.NewOID()
	}
}

// DropColumn marks a column dropped, as PostgreSQL does. Constraints and
// indexes on it are the caller's to drop first.
func (e *Edit) DropColumn(r *Relation, num int16) {
	old := r.Columns[num-1]
	if r.Tunings = r.Tunings.With(num, Tuning{}); r.Foreign != nil {
		r.Foreign = r.Foreign.WithColumn(num, nil)
	}
	e.SetComment(PgClassOID, r.OID, int32(num), "")
	r.Columns[num-1] = &Column{
		Num:     num,
		Name:    droppedName(num),
		Typmod:  old.Typmod,
		Dropped: true,
	}
}

// NewIndex appends an index to the table. A zero OpClass or collation of a key
// column is filled with its type's default.
func (e *Edit) NewIndex(r *Relation, index *Index) *Index {
	index.OID = e.NewOID()
	index.Table = r.OID
	index.Physical = IndexPhysical(index.OID)
	if index.Method == "" {
		index.Method = "btree"
	}
	for i := range index.Columns {
		fillIndexColumn(r, index, i)
	}
	index.Inverted = index.Invertible()
	index.Shapes = index.Shapes && index.Inverted
	r.Indexes, r.HadIndexes = append(r.Indexes, index), false
	return index
}

// DropIndex removes the index from the table.
func (e *Edit) DropIndex(r *Relation, oid uint32) {
	r.Indexes = slices.DeleteFunc(r.Indexes, func(i *Index) bool { return i.OID == oid })
	r.HadIndexes = len(r.Indexes) == 0
	e.dropComments(PgClassOID, oid)
}

// NewConstraint appends a constraint to the table. A foreign key marks both of
// its tables as PostgreSQL does, which keeps triggers on them: psql looks for
// foreign keys only where such a mark is.
func (e *Edit) NewConstraint(r *Relation, k *Constraint) *Constraint {
	k.OID = e.NewOID()
	r.HasTriggers = r.HasTriggers || k.Deferrable // PostgreSQL checks it by one
	if k.Kind == ForeignKey {                     // also one that is NOT ENFORCED, which may become so later
		r.HasTriggers = true
		if referenced := e.Relation(k.RefRelation); referenced != nil {
			referenced.HasTriggers = true
		}
	}
	r.Constraints = append(r.Constraints, k)
	return k
}

// DropConstraint removes the constraint, and the index that it owns, from the table.
func (e *Edit) DropConstraint(r *Relation, oid uint32) {
	k := r.ConstraintByOID(oid)
	r.Constraints = slices.DeleteFunc(r.Constraints, func(k *Constraint) bool { return k.OID == oid })
	e.dropComments(PgConstraintOID, oid)
	if k != nil && k.OwnsIndex() {
		e.DropIndex(r, k.Index)
	}
}

// DropRelation drops a table with its indexes and constraints, a view or a
// sequence. Dependents are the caller's to drop.
func (e *Edit) DropRelation(oid uint32) {
	r := e.Peek(oid)
	if r == nil {
		return
	}
	for _, i := range r.Indexes {
		e.dropComments(PgClassOID, i.OID)
	}
	for k := range r.AllConstraints {
		e.dropComments(PgConstraintOID, k.OID)
	}
	for _, t := range r.Triggers {
		e.dropComments(PgTriggerOID, t.OID)
	}
	for _, x := range e.base.StatisticsOf(oid) {
		e.DropEntity(x)
	}
	e.dropPublished(oid)
	e.unsubscribe(oid)
	e.dropComments(PgTypeOID, r.RowType)
	e.dropComments(PgPolicyOID, oid)
	e.dropComments(PgClassOID, oid)
	e.restarts = slices.DeleteFunc(e.restarts, func(s SequenceRestart) bool { return s.Sequence == oid })
	e.relations[oid] = nil
}

// SetComment sets or, with "", drops the comment on an object.
func (e *Edit) SetComment(class, oid uint32, sub int32, text string) {
	old := e.commentsOn(oid)
	if text != "" || slices.ContainsFunc(old, func(c comment) bool { return c.class == class && c.sub == sub }) {
		e.comments[oid] = setComment(slices.Clone(old), comment{class, sub, text})
	}
}

// dropComments drops the comments on an object and its columns.
func (e *Edit) dropComments(class, oid uint32) {
	for _, c := range e.commentsOn(oid) {
		if c.class == class {
			e.SetComment(class, oid, c.sub, "")
		}
	}
}

// commentsOn returns the comments on what has the OID, as they now are.
func (e *Edit) commentsOn(oid uint32) []comment {
	if comments, changed := e.comments[oid]; changed {
		return comments
	}
	return e.base.comments.get(oid)
}

// Catalog ends the Edit and returns the next version of the schema. Calling it
// again returns the same.
func (e *Edit) Catalog() *Catalog {
	if e.done != nil {
		return e.done
	}
	e.touchUsed()
	e.forgetDroppedMembers()
	e.settleNotNulls()
	for _, s := range e.schemas { // in any order: all get the same
		if s != nil {
			s.Version = e.Version()
		}
	}
	for _, r := range e.relations { // in any order: all get the same
		if r != nil {
			r.Version = e.Version()
		}
	}
	for _, t := range e.types { // in any order: all get the same
		if t != nil {
			t.Version = e.Version()
		}
	}
	for _, f := range e.functions { // in any order: all get the same
		if f != nil {
			f.Version = e.Version()
		}
	}
	for _, x := range e.extensions { // in any order: all get the same
		if x != nil {
			x.Version = e.Version()
		}
	}
	for _, x := range e.entities { // in any order: all get the same
		if x != nil {
			x.Version = e.Version()
		}
	}
	nextOID := e.base.NextOID
	if !e.reserved {
		nextOID = e.oids.Next
	}
	e.done = e.base.with(&e.changes, e.Version(), nextOID)
	e.settleGrants(e.done)
	e.done.withAuthority(&e.changes)
	return e.done
}

// Draft returns the schema with the changes so far, to analyze texts in. Unlike Catalog it does not end the edit.
func (e *Edit) Draft() *Catalog { return e.base.with(&e.changes, e.Version(), e.base.NextOID) }

// SetSchemaOwner gives the schema another owner.
func (e *Edit) SetSchemaOwner(oid, owner uint32) {
	s := *e.base.schemas[oid]
	s.Owner = owner
	e.schemas[oid] = &s
}
