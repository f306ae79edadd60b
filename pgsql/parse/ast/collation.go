package ast

// CreateCollationStmt is CREATE COLLATION. FROM is an option, as it may be written.
type CreateCollationStmt struct {
	Name        []string
	IfNotExists bool
	Options     []DefElem
}

// RefreshCollationStmt is ALTER COLLATION … REFRESH VERSION.
type RefreshCollationStmt struct{ Name []string }

func (*CreateCollationStmt) stmt()  {}
func (*RefreshCollationStmt) stmt() {}
