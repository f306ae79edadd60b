package plans

import (
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
)

// What a plan says about the local relations of its session (catalog.Local)

// IsLocal tells whether the statement is DDL or TRUNCATE of which the log gets nothing.
func (p *Plan) IsLocal() bool { return p.Placement == catalog.InSession }

// ShowsLocal tells whether the statement may read what the system catalogs, or the table of sequences, have about local objects.
func (p *Plan) ShowsLocal() bool {
	l := p.Catalog.Local()
	return l != nil && !p.AsStatement() && (p.readsSystem || l.HasRelations() && p.Effects.Has(effect.SequenceRows))
}

// NeedsLocal tells whether the statement, or a STABLE function that it calls, may read what only a transaction of its session has.
func (p *Plan) NeedsLocal() bool {
	return p.NamesLocal || p.ShowsLocal() || p.Catalog.Local().HasRelations() && p.Effects.Has(effect.ReadsByCalls)
}

// UsesTemporary tells whether the statement reads, writes or defines a temporary object, be that local or replicated.
func (p *Plan) UsesTemporary() bool {
	return p.Temporary || p.NamesLocal || p.IsLocal() || p.DefinesTemporary() ||
		slices.ContainsFunc(p.ReadsRelations, p.Catalog.IsTemporary) || slices.ContainsFunc(p.DrawsFrom, p.Catalog.IsTemporary)
}

// needLocks returns the locks that keep others from dropping what the local relations need, for a statement that uses or defines one.
func (p *Plan) needLocks() []locks.Item {
	if !p.NamesLocal && !p.IsLocal() {
		return nil
	}
	l, needs := lockList{cat: p.Catalog}, p.Catalog.Local().Needs()
	if p.NewCatalog != nil {
		needs = slices.Concat(needs, p.NewCatalog.Local().Needs())
	}
	for _, n := range needs {
		if n.Class != catalog.PgClassOID || p.Catalog.Sequence(n.OID) != nil { // Who reads a view takes the locks of its tables.
			l.items = append(l.items, RewriteLock(catalog.Rewrite{Class: n.Class, OID: n.OID, Needed: true}))
		}
	}
	if s, ok := p.Raw.Stmt.(*ast.ViewStmt); ok {
		l.ofViewQuery(p.Statement, s)
	}
	return l.items
}

// ReplicaLocks returns the locks that keep others from altering what the local views read, while these are being replicated.
func (p *Plan) ReplicaLocks() []locks.Item {
	l := lockList{cat: p.Catalog}
	for _, n := range p.Catalog.Local().Needs() {
		if n.Class == catalog.PgClassOID {
			l.add(n.OID, locks.AccessShare)
		}
	}
	return l.items
}

// Pins returns the pins of some objects in a mode. A pin is the lock of a row that the object's system catalog does not have, so only
// those meet it who ask for it.
func Pins(objects []catalog.Need, m locks.Mode) []locks.Item {
	items := make([]locks.Item, len(objects))
	for i, o := range objects {
		items[i] = locks.OnRow(o.Class, -(int64(o.Column)<<32 | int64(o.OID)), m)
	}
	return items
}

// IsPin tells whether a lock is one of Pins.
func IsPin(it locks.Item) bool {
	return it.Key.Relation < catalog.FirstUserOID && it.Key.Row < 0 && !IsNameLock(it)
}
