package emit

import "polyreme/pgsql/types"

// Step is what an operation does where that is no SQL, or where it is not enough to have
// SQLite run its text.
type Step uint8

// Steps.
const (
	RunSQL          Step = iota
	CheckNoKeys          // foreign keys are not checked, and do not act, until CheckKeys
	CheckKeys            // they are again
	DefineTable          // the table Params[0] gets the definition SQL, and keeps its rows
	DropTables           // the tables Params go
	MakeUniqueIndex      // by SQL, CREATE UNIQUE INDEX; Params[0] is its condition, if it has one
	StoreRows            // SQL, an INSERT into Table, runs for each row that the statement's call number Call gives
	DropColumns          // DefineTable for a table that loses the columns Params[1:]; SQL may be "", for no other change
	FillColumn           // the rows of the table Params[0] get in the new column Params[1] what SQL gives for Params[2:]
	ClearTables          // the tables Params lose all rows; one that refers to another comes before it
	DropIndex            // the index Params[0] goes, if it is there
)

// VerbFirst is Op.Verb of a text that begins with INSERT or UPDATE.
const VerbFirst = len("INSERT")

// Op is one SQLite statement of a write, or another step.
type Op struct {
	Step    Step
	SQL     string
	Verb    int           // place in SQL behind the word INSERT or UPDATE, if it is one of them
	OfEdit  bool          // it writes rows of a catalog.Edit
	Counts  bool          // its changed rows count into the tag
	Upserts bool          // it is an INSERT with ON CONFLICT
	Queries bool          // of a change of the schema: the size of its table does not bound its work
	Returns bool          // its rows are those of RETURNING
	Params  []types.Value // of catalog rows: the op has its own parameters, not the client's
	Sets    int           // SQL runs once for each len(Params)/Sets of Params; 0 means 1
	Table   string        // of StoreRows
	Builds  string        // the table of whose rows it makes an index or, with a Verb, a copy
	Pieces  *Pieces       // of the index that it Builds, if that may be done ahead
	Checks  string        // the table over whose rows it goes to raise an error, and for nothing else
	Lasts   bool          // what it Checks stays true whatever others write afterwards
	Call    int           // of StoreRows, counted from 1
}

// Pieces describes an index whose keys may come in pieces, ahead of its statement.
type Pieces struct {
	Index uint32 // its OID
	Shape string // its definition without a name, which another plan of the statement has, too
}
