package plans

import (
	"slices"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/plan"
)

// Surveys tells whether what DDL does depends on objects that it does not lock: it skips some by IF EXISTS or IF NOT EXISTS, or goes over all
// objects of some kind.
func (p *Plan) Surveys() bool {
	if p.Kind != plan.Schema {
		return false
	}
	switch s := p.Raw.Stmt.(type) {
	case *ast.DropOwnedStmt, *ast.ReassignOwnedStmt:
		return true
	case *ast.GrantStmt:
		return s.Target == ast.GrantAllInSchema
	case *ast.CreateStmt:
		if s.Likes != nil {
			return true
		}
	}
	return p.Skipped() != nil
}

// Skipped returns the messages of the notices that DDL gives for the objects which it skips.
func (p *Plan) Skipped() (messages []string) {
	notices := p.Notices
	if p.Events != nil {
		notices = p.Events.Notices
	}
	for _, n := range notices {
		if strings.HasSuffix(n.Message, ", skipping") {
			messages = append(messages, n.Message)
		}
	}
	return messages
}

// DoesNothing tells whether DDL skips all its objects.
func (p *Plan) DoesNothing() bool {
	return p.Kind == plan.Schema && len(p.Ops) == 0 && p.Fill == nil && !p.IsLocal()
}

// ClashesWith tells whether DDL gives a relation a name that another one has got in the committed catalog after a version.
func (p *Plan) ClashesWith(committed *catalog.Catalog, after uint64) bool {
	return slices.ContainsFunc(p.Changes, func(oid uint32) bool {
		r := p.NewCatalog.RelationByOID(oid)
		if r == nil {
			return false
		}
		other := committed.Relation(r.Schema, r.Name)
		return other != nil && other.OID != oid && other.Version > after
	})
}
