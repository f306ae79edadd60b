package ast

// ExtensionMemberStmt is ALTER EXTENSION … ADD or DROP.
type ExtensionMemberStmt struct {
	Name   string
	Add    bool
	Member CommentStmt // names the object as COMMENT does
}

// ExtensionStepStmt has no syntax. It creates or changes the row of an extension that has scripts, and runs before each of these.
type ExtensionStepStmt struct {
	Name, Version, Schema string
	Relocatable           bool
	Requires              []string
	Comment               string // counts only for a new extension
}

// ExtensionConfigStmt has no syntax. It is what pg_extension_config_dump does.
type ExtensionConfigStmt struct {
	Relation  uint32
	Condition string
}

func (*ExtensionMemberStmt) stmt() {}
func (*ExtensionStepStmt) stmt()   {}
func (*ExtensionConfigStmt) stmt() {}
