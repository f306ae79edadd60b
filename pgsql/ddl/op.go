package ddl

import (
	"polyreme/pgsql/rowedit"
	"polyreme/pgsql/types"
)

// Step is what an operation does where that is no SQL, or where it is not enough to have
// SQLite run its text.
type Step uint8

// Steps.
const (
	Define          Step = iota // SQL is the definition of a new table or plain index
	EditRows                    // of the system, as Rows says
	DropTrigger                 // the trigger Params[0] goes, if it is there
	CopyRows                    // SQL copies the rows of the table Builds
	DefineTable                 // the table Params[0] gets the definition SQL, and keeps its rows
	DropTables                  // the tables Params go
	MakeUniqueIndex             // by SQL, CREATE UNIQUE INDEX
	AddIndex                    // the index that SQL defines is made without entries
	StoreRows                   // SQL, an INSERT into Table, runs for each row of a rewrite
	DropColumns                 // DefineTable for a table that loses the columns Params[1:]; SQL may be "", for no other change
	FillColumn                  // the rows of the table Params[0] get the value Params[2] in the new column Params[1]
	ClearTables                 // the tables Params lose all rows; one that refers to another comes before it
	DropIndex                   // the index Params[0] goes, if it is there
)

// VerbFirst is Op.Verb of a text that begins with INSERT or UPDATE.
const VerbFirst = len("INSERT")

// Op is one step of DDL in the file.
type Op struct {
	Step    Step
	SQL     string
	Verb    int  // place in SQL behind the word INSERT or UPDATE, if it is one of them
	OfEdit  bool // it writes rows of a catalog.Edit
	Params  []types.Value
	Table   string        // of StoreRows
	Builds  string        // the table of whose rows it makes an index or, with a Verb, a copy
	Defines string        // the table or index of which SQL is the whole definition
	Index   uint32        // the OID of that index
	Bare    bool          // that definition leaves out expressions, on which the nodes of release 0.3 would rely
	Proven  bool          // the rows are known to fit that index
	Rows    *rowedit.Edit // of EditRows
}
