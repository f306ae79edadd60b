package ast

// WrapperStmt is CREATE or ALTER FOREIGN DATA WRAPPER. Functions are handler and validator, with DefNames or, for NO, nil.
type WrapperStmt struct {
	Create             bool
	Name               string
	Functions, Options []DefElem
}

// ServerStmt is CREATE or ALTER SERVER.
type ServerStmt struct {
	Create, IfNotExists bool
	Name, Wrapper, Type string
	Version             *string // nil where the statement has none
	Options             []DefElem
}

// UserMappingStmt is CREATE, ALTER or DROP USER MAPPING.
type UserMappingStmt struct {
	Verb    string
	Lenient bool // IF EXISTS, IF NOT EXISTS
	User    RoleSpec
	Server  string
	Options []DefElem
}

// ImportForeignSchemaStmt is IMPORT FOREIGN SCHEMA, as far as it matters where no wrapper can do it.
type ImportForeignSchemaStmt struct{ Server, Into string }

func (*WrapperStmt) stmt()             {}
func (*ServerStmt) stmt()              {}
func (*UserMappingStmt) stmt()         {}
func (*ImportForeignSchemaStmt) stmt() {}
