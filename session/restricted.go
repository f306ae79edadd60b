package session

import (
	"cmp"
	"slices"

	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
	"polyreme/pgwire/pgerr"
	"polyreme/txn/plans"
)

// Security-restricted operations
//
// Who refreshes a materialized view or builds an index runs the functions of its owner, as that role. They
// must leave nothing behind in the session that would later run with the rights of its own user.

// restriction is such an operation under way.
type restriction struct {
	deferred int // triggers that waited before it
}

// restricted runs an operation as the owner of a relation, and from level 18 on with a safe search path.
func (s *Session) restricted(owner uint32, operation func() error) error {
	settings, base, outside := s.client.Settings(), s.client.Base(), s.calls.restriction
	restore := s.actAs(owner)
	if cat, _ := s.authority(); cat.Level.Has(level.SafePath) {
		s.client.Use(s.client.Settings().Override("search_path", "pg_catalog, pg_temp"), base)
	}
	s.calls.restriction = &restriction{deferred: s.client.DeferredTriggers()}
	defer func() {
		s.calls.restriction = outside
		restore()
		s.client.Use(settings, base)
	}()
	return cmp.Or(operation(), s.checkDeferred())
}

// checkDeferred refuses the triggers that such an operation has left for the end of the transaction.
func (s *Session) checkDeferred() error {
	if r := s.calls.restriction; r != nil && s.client.DeferredTriggers() > r.deferred {
		return errRestricted("fire deferred trigger")
	}
	return nil
}

// checkRestricted refuses a statement whose effect would outlast such an operation.
func (s *Session) checkRestricted(p *plans.Plan) error {
	if s.calls.restriction == nil {
		return nil
	}
	switch t := p.Raw.Stmt.(type) {
	case *ast.PrepareStmt, *ast.DeallocateStmt, *ast.ClosePortalStmt, *ast.DiscardStmt, *ast.ListenStmt, *ast.UnlistenStmt:
		return errRestricted("execute " + p.Command())
	case *ast.DeclareCursorStmt:
		if t.Options&ast.CursorHold != 0 {
			return errRestricted("create a cursor WITH HOLD")
		}
	}
	if p.Kind == plan.Schema && slices.ContainsFunc(p.Changes, func(oid uint32) bool {
		made := p.NewCatalog.RelationByOID(oid)
		return made != nil && made.IsTemporary() && p.Catalog.RelationByOID(oid) == nil
	}) {
		return errRestricted("create temporary table")
	}
	return nil
}

func errRestricted(what string) error {
	return pgerr.New(pgerr.InsufficientPrivilege, "cannot %s within security-restricted operation", what)
}
