package session

import (
	"cmp"
	"context"
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire"
	"polyreme/pgwire/pgerr"
	"polyreme/txn/plans"
)

// setConstraints is SET CONSTRAINTS: when the block's foreign keys are checked, and its constraint
// triggers fire.
// https://www.postgresql.org/docs/15/sql-set-constraints.html
func (s *Session) setConstraints(ctx context.Context, p *portal, t *ast.ConstraintsSetStmt, r *pgwire.Reply) error {
	if !s.inBlock() {
		s.notice(warning(pgerr.NoActiveSQLTransaction, "SET CONSTRAINTS can only be used in transaction blocks"), r)
		r.CommandComplete("SET CONSTRAINTS")
		return nil
	}
	cat, err := s.client.Catalog(ctx)
	if err != nil {
		return err
	}
	var named []uint32
	for _, name := range t.Names {
		if err := s.client.LookUp(ctx, cat, func(cat *catalog.Catalog) error { return s.findConstraints(cat, name, t.Deferred, &named) }); err != nil {
			return err
		}
	}
	if err := s.client.Flush(ctx); err != nil {
		return err
	}
	if err := s.client.Tx().Deferred.Set(ctx, named, t.Deferred); err != nil {
		return err
	}
	r.CommandComplete("SET CONSTRAINTS")
	return nil
}

// checkNotPending refuses to drop a deferred foreign key that the transaction has yet to satisfy.
func (s *Session) checkNotPending(ctx context.Context, p *plans.Plan) error {
	tx := s.client.Tx()
	if _, alters := p.Raw.Stmt.(*ast.AlterTableStmt); !alters || tx == nil {
		return nil
	}
	for _, oid := range p.Changes {
		table := cmp.Or(p.Catalog.RelationByOID(oid), &catalog.Relation{})
		for _, k := range table.Constraints {
			if _, stays := p.NewCatalog.ConstraintByOID(k.OID); stays != nil || k.Kind != catalog.ForeignKey {
				continue
			}
			if violates, err := tx.Violates(ctx, k); err != nil {
				return err
			} else if !violates {
				continue
			}
			if changes := s.client.Changes(oid); changes.Inserted+changes.Updated == 0 {
				table = p.Catalog.RelationByOID(k.RefRelation)
			}
			return pgerr.New(pgerr.ObjectInUse, "cannot ALTER TABLE \"%s\" because it has pending trigger events", table.Name)
		}
	}
	return nil
}

// findConstraints adds the constraints of a name to a list, and refuses to defer those that are not
// deferrable. As in PostgreSQL the first schema of the search path that has one counts.
func (s *Session) findConstraints(cat *catalog.Catalog, name *ast.RangeVar, deferred bool, list *[]uint32) error {
	schemas := s.client.SearchPath()
	if name.Schema != "" {
		schema := cat.SchemaNamed(schemas, name.Schema)
		if schema == nil {
			return pgerr.New(pgerr.InvalidSchemaName, "schema %q does not exist", name.Schema)
		}
		schemas = []string{schema.Name}
	}
	for _, schema := range schemas {
		found := false
		for _, rel := range cat.Relations() {
			if of := cat.SchemaByOID(rel.Schema); of == nil || of.Name != schema {
				continue
			}
			for i := range rel.Constraints {
				if k := rel.Constraints[i]; k.Name == name.Name {
					if deferred && !k.Deferrable {
						return pgerr.New(pgerr.WrongObjectType, "constraint %q is not deferrable", name.Name)
					}
					found, *list = true, append(*list, withPartitions(cat, rel, k)...)
				}
			}
		}
		if found {
			return nil
		}
	}
	return pgerr.New(pgerr.UndefinedObject, "constraint %q does not exist", name.Name)
}

// withPartitions returns a constraint and those that partitions have by it.
func withPartitions(cat *catalog.Catalog, rel *catalog.Relation, k *catalog.Constraint) []uint32 {
	all := []uint32{k.OID}
	for _, partition := range cat.Family(rel) {
		for _, below := range partition.Constraints {
			if slices.Contains(all, below.Parent) {
				all = append(all, below.OID)
			}
		}
	}
	return all
}
