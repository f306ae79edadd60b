package plan

import (
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/parse/ast"
)

// notify plans NOTIFY.
func (a planner) notify(s *ast.NotifyStmt) *Statement {
	a.names.Check(-1, builtin.CheckNotification(s.Channel, s.Payload))
	a.names.Does(effect.Notifies)
	return &Statement{Kind: Write, Tag: "NOTIFY", Bounded: true, Writing: Writing{Reruns: true}}
}

// OnlyNotifies tells whether a write changes no data, but sends notifications.
// It is allowed in read-only transactions, as in PostgreSQL.
func (st *Statement) OnlyNotifies() bool {
	return st.Kind == Write && st.Effects.Has(effect.Notifies) && !st.Effects.Has(effect.Draws|effect.Changes)
}
