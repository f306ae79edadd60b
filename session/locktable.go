package session

import (
	"context"
	"slices"

	"polyreme/locks"
	"polyreme/pgsql/auth/acl"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/txn/plans"
)

// lock is LOCK TABLE.
func (s *Session) lock(ctx context.Context, t *ast.LockStmt, r *pgwire.Reply) error {
	if !s.inBlock() {
		return pgerr.New(pgerr.NoActiveSQLTransaction, "LOCK TABLE can only be used in transaction blocks")
	}
	m, wait := locks.AccessShare+locks.Mode(t.Mode)-1, locks.Block
	if t.NoWait {
		wait = locks.Fail
	}
	if m > locks.RowExclusive {
		if err := s.client.CheckWritable("LOCK TABLE"); err != nil {
			return err
		}
	}
	for _, name := range t.Rels {
		_, err := s.lockNamed(ctx, name, wait, func(cat *catalog.Catalog, rel *catalog.Relation) ([]locks.Item, error) {
			if rel.Word() != "table" && rel.Kind != catalog.KindView {
				return nil, rel.NotFor(pgerr.WrongObjectType, "cannot lock relation \"%s\"", rel.Name)
			}
			authority, me := s.currentAuthority(ctx)
			return appendLocks(nil, cat, rel, !name.Only, m), mayLock(authority, rel, m, me, me, map[[2]uint32]bool{})
		})
		if err != nil {
			return err
		}
	}
	r.CommandComplete("LOCK TABLE")
	return nil
}

// lockNamed takes the locks that a statement needs of the relation with a name, and returns the relation.
// After a wait the name may be that of another one, which is locked then.
func (s *Session) lockNamed(ctx context.Context, name *ast.RangeVar, wait locks.Wait, needs func(*catalog.Catalog, *catalog.Relation) ([]locks.Item, error)) (*catalog.Relation, error) {
	var held []locks.Item
	for {
		cat, err := s.client.Catalog(ctx)
		if err != nil {
			return nil, err
		}
		var rel *catalog.Relation
		var items []locks.Item
		if err := s.client.LookUp(ctx, cat, func(cat *catalog.Catalog) (err error) {
			if rel, err = s.resolve(cat, name); err == nil {
				s.client.NoteUse(rel)
				items, err = needs(cat, rel)
			}
			return err
		}); err != nil || slices.Equal(items, held) {
			return rel, err
		}
		if err := s.client.LockTables(ctx, items, wait); err != nil {
			return nil, err
		}
		held = items
	}
}

// appendLocks appends the locks of a relation, of its descendants if asked for, and of all that a view reads.
func appendLocks(items []locks.Item, cat *catalog.Catalog, rel *catalog.Relation, descendants bool, m locks.Mode) []locks.Item {
	if slices.Contains(items, locks.OnTable(rel.OID, m)) {
		return items
	}
	for _, member := range cat.Family(rel) {
		if (descendants || member == rel) && plans.Lockable(member) {
			items = append(items, locks.OnTable(member.OID, m))
		}
	}
	for i := 0; rel.Kind == catalog.KindView && plans.Lockable(rel) && i < len(rel.View.Depends); i++ {
		if read := cat.RelationByOID(rel.View.Depends[i].Relation); read != nil && read != rel && read.Sequence == nil {
			items = appendLocks(items, cat, read, true, m)
		}
	}
	return items
}

// mayLock checks the privileges of a role for a lock on a relation. What a view reads is checked for
// its owner, or with security_invoker for the user. seen has the relations and roles that are checked.
func mayLock(cat *catalog.Catalog, r *catalog.Relation, mode locks.Mode, role, user uint32, seen map[[2]uint32]bool) error {
	one := acl.Update | acl.Delete | acl.Truncate
	switch mode {
	case locks.AccessShare:
		one = acl.Select
	case locks.RowExclusive:
		one |= acl.Insert
	}
	if cat.Level.Has(level.Maintain) { // whoever may take a stronger lock may take this one
		if one |= acl.Maintain | acl.Update | acl.Delete | acl.Truncate; mode <= locks.RowExclusive {
			one |= acl.Insert
		}
	}
	if cat.Rights(role, r.Object())&one == 0 {
		return r.Object().Denied()
	}
	if r.Kind != catalog.KindView || r.System || seen[[2]uint32{r.OID, role}] {
		return nil
	}
	seen[[2]uint32{r.OID, role}] = true
	if role = r.Owner; r.Says("security_invoker") {
		role = user
	}
	for _, dep := range r.View.Depends {
		if read := cat.RelationByOID(dep.Relation); read != nil && read != r && (read.Word() == "table" || read.Kind == catalog.KindView) {
			if err := mayLock(cat, read, mode, role, user, seen); err != nil {
				return err
			}
		}
	}
	return nil
}
