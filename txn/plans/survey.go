package plans

import (
	"strings"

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
