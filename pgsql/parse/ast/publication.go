package ast

// PublicationStmt is CREATE PUBLICATION, or ALTER PUBLICATION with tables, schemas or options.
type PublicationStmt struct {
	Verb      string // "CREATE", or of ALTER: "ADD", "SET", "DROP"
	Name      string
	AllTables bool
	Tables    []PublishedTable
	Schemas   []string // "" is CURRENT_SCHEMA
	Options   []DefElem
}

// PublishedTable is a table that it names.
type PublishedTable struct {
	Rel     *RangeVar
	Columns []string
	Where   Expr
}

func (*PublicationStmt) stmt() {}
