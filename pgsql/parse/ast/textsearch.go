package ast

// CreateTSConfigStmt is CREATE TEXT SEARCH CONFIGURATION.
type CreateTSConfigStmt struct {
	Name    []string
	Options []DefElem
}

// CreateTSDictionaryStmt is CREATE TEXT SEARCH DICTIONARY.
type CreateTSDictionaryStmt CreateTSConfigStmt

// CreateTSParserStmt is CREATE TEXT SEARCH PARSER.
type CreateTSParserStmt CreateTSConfigStmt

// CreateTSTemplateStmt is CREATE TEXT SEARCH TEMPLATE.
type CreateTSTemplateStmt CreateTSConfigStmt

// AlterTSDictionaryStmt sets options of a dictionary, and removes those that have no value.
type AlterTSDictionaryStmt CreateTSConfigStmt

// AlterTSConfigStmt is ADD, ALTER or DROP MAPPING.
type AlterTSConfigStmt struct {
	Name         []string
	Tokens       []string
	Replace      []string   // the dictionary whose place the new one takes
	Dictionaries [][]string // none for DROP
	Add          bool
	MissingOk    bool
}

func (*CreateTSConfigStmt) stmt()     {}
func (*CreateTSDictionaryStmt) stmt() {}
func (*AlterTSDictionaryStmt) stmt()  {}
func (*AlterTSConfigStmt) stmt()      {}
func (*CreateTSParserStmt) stmt()     {}
func (*CreateTSTemplateStmt) stmt()   {}
