package ast

// CreateOpFamilyStmt is CREATE OPERATOR FAMILY.
type CreateOpFamilyStmt struct{ Family ObjectWithArgs }

// CreateOpClassStmt is CREATE OPERATOR CLASS.
type CreateOpClassStmt struct {
	Class   ObjectWithArgs
	Default bool
	Type    *TypeName
	Family  []string // nil for the family that has the name of the class
	Items   []OpClassItem
}

// AlterOpFamilyStmt is ALTER OPERATOR FAMILY with ADD or DROP.
type AlterOpFamilyStmt struct {
	Family ObjectWithArgs
	Drop   bool
	Items  []OpClassItem
}

// OpClassItem is an OPERATOR, FUNCTION or STORAGE clause of these statements.
type OpClassItem struct {
	Storage  *TypeName // if it is set, no other field is
	Function bool
	Number   int
	Object   ObjectWithArgs // the operator or the function; DROP names none
	Types    []*TypeName    // those in parentheses after the number
	OrderBy  []string       // the family of FOR ORDER BY
}

func (*CreateOpFamilyStmt) stmt() {}
func (*CreateOpClassStmt) stmt()  {}
func (*AlterOpFamilyStmt) stmt()  {}
