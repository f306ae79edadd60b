package session

import "polyreme/pgsql/parse/ast"

var isolationNames = map[ast.Isolation]string{
	ast.ReadUncommitted: "read uncommitted", ast.ReadCommitted: "read committed",
	ast.RepeatableRead: "repeatable read", ast.Serializable: "serializable",
}

// mode is the value of a parameter that is a mode of the transaction in progress,
// or outside of one what the next will have.
func (s *Session) mode(name string) (string, error) {
	tx := s.client.Tx()
	if tx == nil {
		return s.client.Settings().Show("default_" + name)
	}
	on := tx.ReadOnly
	switch name {
	case "transaction_isolation":
		return isolationNames[tx.Isolation], nil
	case "transaction_deferrable":
		on = tx.Deferrable
	}
	return map[bool]string{true: "on", false: "off"}[on], nil
}
