package session

import (
	"context"
	"strings"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgwire/pgerr"
)

// leaveInvalidIndex follows a statement that has failed. If that is CREATE INDEX CONCURRENTLY and a row is the cause, it records the
// index without entries, as PostgreSQL does. Tools for migrations then drop the index, or run REINDEX when they have mended the rows.
func (s *Session) leaveInvalidIndex(ctx context.Context, p *portal, failure error) {
	create, _ := p.Plan.Raw.Stmt.(*ast.IndexStmt)
	byRow := strings.HasPrefix(pgerr.Code(failure), "22") || strings.HasPrefix(pgerr.Code(failure), "23")
	if create == nil || !create.Concurrently || !byRow || p.Plan.Temporary || s.client.Tx() != nil || !p.Plan.Catalog.Level.Has(level.InvalidIndexes) {
		return
	}
	unbuilt := *create
	unbuilt.Unbuilt = true
	_ = s.runPart(ctx, p, &unbuilt) // the client is told of the first failure, and no index is left after a second one
}

func warnInvalidIndex(table *catalog.Relation, i *catalog.Index) *pgerr.Error {
	e := pgerr.New(pgerr.ObjectNotInPrerequisiteState, "skipping reindex of invalid index \"%s.%s\"", table.SchemaName, i.Name).
		WithHint("Use DROP INDEX or REINDEX INDEX.")
	e.Severity = "WARNING"
	return e
}
