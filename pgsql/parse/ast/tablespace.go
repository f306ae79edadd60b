package ast

// CreateTablespaceStmt is CREATE TABLESPACE.
type CreateTablespaceStmt struct {
	Name, Location string
	Owner          RoleSpec
	Options        []DefElem
}

// AlterTablespaceStmt is ALTER TABLESPACE … SET (…) or RESET (…), as the action of ALTER TABLE with these words.
type AlterTablespaceStmt struct {
	Name string
	Cmd  AlterTableCmd
}

func (*CreateTablespaceStmt) stmt() {}
func (*AlterTablespaceStmt) stmt()  {}
