package plan

import "polyreme/pgsql/parse/ast"

// subscription plans a statement about one. The session runs it at first, because it may have to ask the publisher.
func (a planner) subscription(s *ast.SubscriptionStmt) *Statement {
	st := &Statement{Kind: Utility}
	if s.Completed {
		change, errand := a.ddl().Subscription(s)
		st = a.schemaChange(change)
		st.Errand = errand
	}
	switch s.Action {
	case ast.SubscriptionCreate:
		st.Tag = "CREATE SUBSCRIPTION"
	case ast.SubscriptionDrop:
		st.Tag = "DROP SUBSCRIPTION"
	default:
		st.Tag = "ALTER SUBSCRIPTION"
	}
	return st
}
