package tablewriter

import (
	"cmp"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/types"
)

// Row is what a statement does to one row. Old is nil for INSERT, and New is nil for DELETE. The values must not change afterwards.
type Row struct {
	// Place is the rowid of the old row.
	Place    int64
	Old, New []types.Value
	// Hidden are the hidden columns of the new row, or nil where they stay.
	Hidden []types.Value
}

// Change is a Row that may be stored.
type Change struct {
	// Found tells that there is an old row.
	Found bool
	// Place is that of the old row. Without one, Host.Append sets it to the place of the new row.
	Place int64
	// Hash is that of all fields of the old row but its rowid.
	Hash int64
	// OverOwn tells that the old row has the version of this transaction.
	OverOwn bool
	// OldBytes is about the size of these fields.
	OldBytes int64
	// New has the fields of the new row, or is nil. An UPDATE that leaves the rowid lacks those that its statement has no values for.
	New []types.Value
	// Differs marks the fields to which an UPDATE gives other values. It is nil for INSERT and DELETE.
	Differs []bool
	// ForUpdate tells that the old row is locked FOR UPDATE.
	ForUpdate bool
	// Unchecked tells that the parent of one of the Statement.References was not found, so that the row needs a Check.
	Unchecked bool
}

// gives tells whether the change gives one of some fields a new value.
func (c *Change) gives(fields []int) bool {
	return c.New != nil && (!c.Found || slices.ContainsFunc(fields, func(i int) bool { return c.Differs[i] }))
}

// rewritesOwn tells whether the change is a further UPDATE of a row. PostgreSQL locks all parents of such a row, also those that stay.
func (c *Change) rewritesOwn() bool { return c.OverOwn && c.New != nil }

// Rival is the row that is in the way of an upsert.
type Rival struct {
	// InBatch tells that the same batch has written the row. The other fields are not set then.
	InBatch bool
	Place   int64
	// Columns and Version are set for DO UPDATE only.
	Columns []types.Value
	Version types.Value
}

// Batch is the rows of one round.
type Batch struct {
	Table   *descriptor.Table
	Changes []Change
	// Kept are the rows of others that Upsert has met, and that stay as they are.
	Kept []int64
	// Unlisted are the locks that COMMIT has to take in the place of those of very many new keys.
	Unlisted []locks.Item
	// Named are the keys that Statement.ListsNamed asks for.
	Named []NamedKey

	round     *round
	statement *Statement
	// shared tells that other transactions can lock rows of the table.
	shared bool
	// keyed tells that a row of the table can be in the way of another.
	keyed bool
	// takesKey tells that a row has lost a key to which others may refer.
	takesKey bool
	unique   []uniqueIndex
	// updated has the places of the old rows, under ON CONFLICT.
	updated map[int64]bool
	// obstacle waits for the row that has made the batch fail.
	obstacle []locks.Item
	hashed   []types.Value
	values   slab[types.Value]
	flags    slab[bool]
}

func newBatch(r *round, s *Statement) *Batch {
	table, given := s.Describe()
	b := &Batch{Table: table, round: r, statement: s, unique: make([]uniqueIndex, len(table.Indexes))}
	b.shared = r.lockTable(table.Relation, locks.RowExclusive)
	b.keyed = slices.ContainsFunc(table.Relation.Indexes, func(i *catalog.Index) bool { return i.Unique || i.Asserted() })
	for i, ix := range table.Indexes {
		oid := ix.Definition.OID
		b.unique[i] = uniqueIndex{Index: ix, drawn: !slices.Contains(given, oid), arbiter: slices.Contains(s.Arbiters, oid)}
	}
	return b
}

// Grow tells that so many rows are about to be added.
func (b *Batch) Grow(rows int) { b.Changes = slices.Grow(b.Changes, rows) }

// Add adds a row, or returns why it cannot be stored. The batch takes no more rows after an error.
func (b *Batch) Add(row Row) error {
	c := Change{Found: row.Old != nil, Place: row.Place, New: b.fieldsOf(row)}
	whole := c.New
	if c.Found {
		var err error
		if whole, err = b.replace(&c, row); err != nil {
			return err
		}
	}
	if err := b.probeKeys(&c, whole); err != nil {
		return err
	}
	return b.takeKeys(c)
}

// Upsert adds a new row, unless another has its key in one of the arbiters. The caller may then Add a change of that rival.
func (b *Batch) Upsert(row Row) (*Rival, error) {
	c := Change{New: b.fieldsOf(row)}
	if err := b.probeKeys(&c, c.New); err != nil {
		return nil, err
	}
	for i := range b.unique {
		if u := &b.unique[i]; u.arbiter && u.isTaken() {
			return b.meet(u)
		}
	}
	return nil, b.takeKeys(c)
}

// meet locks the rival that an arbiter has found.
func (b *Batch) meet(u *uniqueIndex) (*Rival, error) {
	if u.inBatch || b.updated[u.stored.place] {
		return &Rival{InBatch: true}, nil
	}
	rival, mode := &Rival{Place: u.stored.place}, b.statement.RivalMode
	if b.isShared(*u.stored) {
		b.lockRow(rival.Place, mode)
		b.Kept = append(b.Kept, rival.Place)
	}
	if u.stored.unseen {
		return nil, ErrUpdated
	} else if mode == locks.AwaitChange {
		return rival, nil
	}
	stored, err := b.round.own.row(b.Table, rival.Place)
	if stored == nil || err != nil {
		return nil, cmp.Or(err, errStaleKey(b.Table))
	}
	rival.Columns = types.CloneRow(b.Table.Values(stored[:b.Table.Columns]))
	if b.Table.Version != descriptor.None {
		rival.Version = stored[b.Table.Version]
	}
	return rival, nil
}

// fieldsOf returns Change.New of a row.
func (b *Batch) fieldsOf(row Row) []types.Value {
	if row.New == nil {
		return nil
	}
	fields := b.values.take(len(b.Table.Fields))
	copy(fields, row.New)
	copy(fields[b.Table.Columns:], row.Hidden)
	if b.Table.Version != descriptor.None {
		fields[b.Table.Version] = types.IntValue(b.round.writer.Version)
	}
	for i := range fields {
		if fields[i].Kind >= types.Text {
			fields[i] = b.Table.Fields[i].Stored(fields[i], b.round.writer.Format)
		}
	}
	return fields
}

// replace completes the change of an old row. It returns all fields of the new row, which are valid until the next row is read.
func (b *Batch) replace(c *Change, row Row) (whole []types.Value, err error) {
	table := b.Table
	if whole, err = b.stored(row); err != nil {
		return nil, err
	}
	b.hashed = descriptor.AppendOthers(b.hashed[:0], table, whole)
	c.Hash, c.OldBytes = b.round.writer.Host.Hash(b.hashed), descriptor.RecordBytes(b.hashed)
	c.OverOwn = table.Version != descriptor.None && whole[table.Version].Int64() == b.round.writer.Version
	mode := locks.ForUpdate
	if c.New != nil {
		mode, c.Differs = locks.ForNoKeyUpdate, b.flags.take(len(whole))
	}
	for i := range c.New {
		if !b.hasValue(row, i) || whole[i].Identical(c.New[i]) {
			continue
		}
		whole[i], c.Differs[i] = c.New[i], true
		if table.Fields[i].Key {
			mode = locks.ForUpdate
		}
	}
	if c.New != nil && table.RowID != descriptor.None && c.Differs[table.RowID] {
		c.New = types.CloneRow(whole)
	}
	for i := 0; c.rewritesOwn() && i < len(b.statement.References); i++ {
		for _, column := range b.statement.References[i].Columns {
			c.New[column] = whole[column].Clone()
		}
	}
	b.lockOld(c, mode)
	return whole, nil
}

// hasValue tells whether a row of the statement has a value for a field.
func (b *Batch) hasValue(row Row, field int) bool {
	if field >= b.Table.Columns {
		return row.Hidden != nil || field == b.Table.Version
	}
	return b.statement.Unread == nil || !b.statement.Unread[field]
}

// stored reads the old row, which must be the one that the statement has found, and the newest version.
func (b *Batch) stored(row Row) ([]types.Value, error) {
	r := b.round
	stored, err := r.own.row(b.Table, row.Place)
	if stored == nil || err != nil {
		return nil, cmp.Or(err, ErrModified)
	}
	for i := range row.Old {
		if b.hasValue(row, i) && !row.Old[i].Identical(b.Table.Fields[i].Value(stored[i])) {
			return nil, ErrModified
		}
	}
	if outdated, err := r.isOutdated(b.Table, row.Place); !outdated || err != nil {
		return stored, err
	}
	if newest, err := r.newest.version(b.Table, row.Place); newest == nil {
		return nil, cmp.Or(err, ErrDeleted)
	}
	return nil, ErrUpdated
}

// lockOld asks for the lock of an old row, which the statement mostly has, and marks the row for the writers of its keys.
func (b *Batch) lockOld(c *Change, mode locks.Mode) {
	b.takesKey = b.takesKey || mode == locks.ForUpdate
	if b.statement.Arbiters != nil {
		b.updated = with(b.updated, c.Place)
	}
	if last := len(b.Kept) - 1; last >= 0 && b.Kept[last] == c.Place {
		b.Kept, mode = b.Kept[:last], max(mode, b.statement.RivalMode)
	}
	held, table := b.round.writer.Locks, b.Table.Relation.OID
	if !b.isShared(match{place: c.Place}) {
		return
	}
	c.ForUpdate = mode == locks.ForUpdate || held.Has(locks.OnRow(table, c.Place, locks.ForUpdate))
	if held.InRange(locks.OnRow(table, c.Place, mode)) {
		return
	}
	b.lockRow(c.Place, mode)
	if b.keyed {
		b.lockRow(c.Place, locks.Changed)
	}
}

// isShared tells whether other transactions can lock a row.
func (b *Batch) isShared(m match) bool {
	return b.shared && (m.unseen || !b.round.isNew(b.Table, m.place))
}

func (b *Batch) lockRow(place int64, m locks.Mode) {
	b.lock(locks.OnRow(b.Table.Relation.OID, place, m))
}

// isLarge tells whether the statement has too many rows by now, or the transaction too many locks, for more locks of single rows and keys.
func (b *Batch) isLarge() bool {
	w := b.round.writer
	return w.Tally.rows >= locks.RowsMax || w.Locks.Crowded()
}

// lock asks for the lock of a row or a key. A large statement takes that of all rows in its place.
func (b *Batch) lock(it locks.Item) {
	r := b.round
	if b.isLarge() {
		r.items = appendAllRows(r.items, r.writer.Locks, it)
	} else {
		r.items = append(r.items, it)
	}
}

// finish adds the locks that come after those of all rows, and returns the verdict on the batch.
func (b *Batch) finish(violation error) error {
	r := b.round
	if violation != nil {
		r.items = append(r.items, b.obstacle...)
		return violation
	}
	if b.takesKey {
		for _, ref := range r.catalog.ReferencingForeignKeys(b.Table.Relation.OID) {
			r.lockTable(ref.Relation, locks.RowShare)
		}
	}
	return b.findParents()
}

// findParents locks the parents that the new rows refer to, and marks the rows that lack one.
func (b *Batch) findParents() error {
	if b.round.own.source == nil {
		return nil
	}
	refs := b.statement.References
	searches := make([]parentSearch, len(refs))
	for i, ref := range refs {
		searches[i] = parentSearch{round: b.round, key: b.round.writer.Keys.Find(ref.Constraint)}
	}
	var key []types.Value
	for i := range b.Changes {
		c := &b.Changes[i]
		for n, ref := range refs {
			gives := c.gives(ref.Columns)
			if searches[n].key == nil || !gives && !c.rewritesOwn() {
				continue
			}
			key = key[:0]
			for _, column := range ref.Columns {
				key = append(key, c.New[column])
			}
			if slices.ContainsFunc(key, types.Value.IsNull) {
				continue
			}
			found, err := searches[n].lock(searches[n].key.Children.KeyOf(key))
			if err != nil {
				return err
			}
			c.Unchecked = c.Unchecked || gives && !found
		}
	}
	return nil
}

// slab hands out small slices of a few large ones.
type slab[T any] struct {
	free  []T
	given int
}

// slabMax bounds the large ones, in elements.
const slabMax = 4096

// take returns n zero elements. The result is never nil.
func (s *slab[T]) take(n int) []T {
	if s.free == nil || len(s.free) < n {
		s.free = make([]T, max(n, min(s.given, slabMax)))
	}
	part := s.free[:n:n]
	s.free, s.given = s.free[n:], s.given+n
	return part
}
