package txn

import (
	"context"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/txn/plans"
)

// The xmin of the rows that a transaction writes (docs/decisions/0136)
//
// It is the id of the transaction. Most transactions never get one, and give their rows a hash instead. If the id comes later, the write buffer shows and
// logs it in the place of that hash. A client must not see xmin change, so whoever is about to read an own row's xmin has the id drawn first. Only
// RETURNING and local temporary tables keep the hash, so that these need no entry of the log.

// rowVersion is that state.
type rowVersion struct {
	// now is 0 before the first row. before is what it was until the id came.
	now, before int64
	// kept tells that the client may have seen the hash.
	kept bool
}

// RowVersion is the version that the transaction gives the rows which it writes.
func (t *Transaction) RowVersion() int64 {
	if t.version.now == 0 {
		t.version.now = builtin.VersionAt(t.moment)
	}
	return t.version.now
}

// keepRowVersion says that the client is being shown that version.
func (t *Transaction) keepRowVersion() { t.version.kept = t.version.kept || t.xact == 0 }

// ReturnRowVersion comes before RETURNING shows that version. A trigger of a later statement may compare it with the id.
func (t *Transaction) ReturnRowVersion(ctx context.Context, table *catalog.Relation) error {
	if t.Explicit() && len(table.Triggers) > 0 {
		return t.SettleRowVersion(ctx, table)
	}
	t.keepRowVersion()
	return nil
}

// SettleRowVersion comes before the xmin of an own row of a table is read.
func (t *Transaction) SettleRowVersion(ctx context.Context, table *catalog.Relation) error {
	if t.version.kept || table.IsLocal() || !t.Format().Has(raftlog.XactCounter) {
		t.keepRowVersion()
		return nil
	}
	_, err := t.assignXact(ctx)
	return err
}

// beforeXmin is SettleRowVersion for a statement that may read such a row.
func (t *Transaction) beforeXmin(ctx context.Context, p *plans.Plan) (err error) {
	if !p.NamesXmin || t.xact != 0 {
		return nil
	}
	if p.Effects.Has(effect.AsksXact) && (t.version.now != 0 || p.Modify != nil) {
		_, err = t.assignXact(ctx)
		return err
	}
	for i := 0; err == nil && t.version.now != 0 && i < len(p.ReadsRelations); i++ {
		if table := p.Catalog.RelationByOID(p.ReadsRelations[i]); table != nil && t.changes.Table(table) != nil {
			err = t.SettleRowVersion(ctx, table)
		}
	}
	return err
}

// restamp gives the rows of the transaction its new id as their version.
func (t *Transaction) restamp() {
	if t.version.kept || !t.Format().Has(raftlog.XactCounter) {
		return
	}
	t.version.before, t.version.now = t.version.now, int64(uint32(t.xact))
	if t.version.before != 0 {
		t.changes.Restamp(t.version.before, t.version.now)
	}
}

// Restamped returns what has become of a version that was read before the transaction got its id.
func (t *Transaction) Restamped(version types.Value) types.Value {
	if t.version.before != 0 && version.Identical(types.IntValue(t.version.before)) {
		return types.IntValue(t.version.now)
	}
	return version
}
