package raftlog

import (
	"time"

	"polyreme/pgsql/rowedit"
	"polyreme/pgsql/types"
)

// Index is a position in the raft log.
type Index uint64

// Term is a raft term.
type Term uint64

// SchemaVersion counts the schema changes of one relation or of the catalog.
type SchemaVersion uint64

// Limits of what enters the log.
const (
	EntryBytesMax   = 16 << 20 // one Entry; a larger transaction sends its rows ahead
	BatchBytesMax   = 1 << 20  // a Batch is closed at this size (one Entry may exceed it)
	BatchEntriesMax = 1024     // entries in one Batch
)

// RequestID names one proposal for ever: the Ledger of the state machine applies
// it at most once. Within a session each lane has one outstanding request, and
// its sequence grows by one. The zero RequestID is not remembered.
type RequestID struct {
	Session  uint64
	Lane     uint32
	Sequence uint64
}

// IsZero tells whether the proposal is outside the Ledger.
func (r RequestID) IsZero() bool { return r.Session == 0 }

// SessionID returns the id of the session opened by the entry at place position
// of the batch at index. Positions are below BatchEntriesMax, so ids are unique.
func SessionID(index Index, position int) uint64 {
	return uint64(index)*BatchEntriesMax + uint64(position)
}

// Moment is when and with which randomness a transaction runs, on every node.
type Moment struct {
	Time int64 // transaction time, µs since 2000-01-01 UTC
	Seed [16]byte
}

// Microseconds gives t as Moment.Time counts it.
func Microseconds(t time.Time) int64 { return t.UnixMicro() - epochMicros }

// Time is the inverse.
func Time(microseconds int64) time.Time { return time.UnixMicro(microseconds + epochMicros).UTC() }

// Setting is a session setting that results depend on.
type Setting struct{ Name, Value string }

// Dependency is a relation whose definition an entry was planned against.
type Dependency struct {
	Relation uint32 // OID; 0 is the whole schema
	Version  SchemaVersion
}

// Condition says that no entry after Index has changed rows of a relation. Relation 0 stands for the
// entries of earlier versions, which do not say what they change.
type Condition struct {
	Relation uint32
	Index    Index
}

// Relations that stand for more than a table.
const (
	SharedRelation    = 2 // what all databases share: roles, databases, settings
	AuthorityRelation = 3 // who may do what
)

// OpKind is what an Operation does.
type OpKind uint8

// The kinds of operations. From OpOpenSession on they are control commands: each
// is the only operation of its entry.
const (
	OpExec         OpKind = iota + 1 // run SQL once per set of parameters; TreeWrites has typed kinds in its place
	OpStageAppend                    // keep Params (rows) under Stage; the stage kinds are only read
	OpStageExec                      // run SQL over each staged row of Stage, then discard it
	OpStageDiscard                   // drop what is kept under Stage

	OpOpenSession    // open a session; Params[0] is the TEXT id of its node; Result.Number
	OpExpireSessions // end the sessions not heard of since Params[0] (INTEGER, log clock)
	OpFence          // the entry's Request is decided: its outcome if applied, else never
	OpNoop           // nothing; with a Request it keeps the request's session alive
	OpAdvisory       // take or release advisory locks: see Advisory; a guard may end a transaction
	OpDrawXacts      // before XactCounter, the next transaction ids for the node Params[0] (TEXT); Result.Number is the first. xacts.Settlement has more Params
	OpSettleXact     // the transactions with the ids Params (INTEGER) were aborted, unless they are decided; one before XactCounter
	OpSkipped        // stands for an entry that an operator has taken out; Params[0] (TEXT) is the Digest of its batch
	OpCheckSkipped   // this is what was skipped: TEXT lines of index and digest; who has others is another database
	OpDigest         // digest rows, to compare nodes: TEXT table, INTEGER rowid (of an index BLOB entry) that they come after, most rows, most bytes
	OpRaiseVersion   // the version Params[0] (INTEGER) is in force from now on, unless a later one is
	OpFinishPrepared // the prepared transaction Params[0] (TEXT) commits if Params[1] (INTEGER), and goes
	OpCompact        // each node packs the tables Params (TEXT) and shortens its file, in its own time
	OpLoad           // the file of the database Params[0] has the bytes Params[2] (BLOB) at the offset Params[1]
	OpSlot           // something about replication slots: see Slot
	OpBeginXact      // a transaction of the node Params[0] (TEXT) gets the next id, which is Result.Number

	opControlEnd
)

// Steps of a transaction that are no SQL, or of whose SQL the state machine has to know
// more. Parameters are TEXT.
const (
	OpDefer       OpKind = 64 + iota // foreign keys are checked at the end of the entry
	OpUncheck                        // foreign keys are not checked, and do not act, from now on
	OpCheck                          // they are again
	OpSet                            // what follows runs under the settings Params, names and values, instead of the entry's
	OpDefineTable                    // the table Params[0] gets the definition SQL, a CREATE TABLE, and keeps its rows
	OpDropTables                     // the tables Params go
	OpUniqueIndex                    // SQL is a CREATE UNIQUE INDEX; Params[0] is its condition, if it has one
	OpChangeRow                      // SQL inserts, updates or deletes one row for each set of Params: see the package's doc
	// OpPrepare is the last: the transaction is kept as Params[0], for the role Params[1] (INTEGER). With PreparedLocks
	// its locks follow: a BLOB that package locks reads, and the parameters of an Advisory with those of that kind.
	OpPrepare
	OpEstimate // statistics: Params are the table, the index or "", and the numbers of each row of sqlite_stat1
	// OpReturnValues gives values back that were drawn and not used: the sequence Params[0]
	// goes on after Params[2] if the last value that it gave is Params[1]. All three are INTEGER.
	OpReturnValues
	// OpStagePart is OpStageAppend for rows that no entry can hold. Params[2] (BLOB) is the next part
	// of their encoded values. The last part has the numbers of columns and of rows in Params[0] and [1], the others 0.
	OpStagePart
	// OpDropColumns is OpDefineTable for a table that loses the columns Params[1:]. Its rows stay
	// as they are. Without SQL the rest of its definition does, too.
	OpDropColumns
	// OpFillColumn gives all rows of the table Params[0] one value in the column Params[1], which the
	// operation before it has added. The value is Params[2], or up to format 7 the result of SQL for Params[2:].
	OpFillColumn
	OpClearTables // the tables Params lose all rows; one that refers to another comes before it
	OpDropIndex   // the index Params[0] goes, if it is there
	// The kinds of an index that is built in pieces. Stage is the number of the build, SQL the CREATE INDEX.
	OpFillIndex    // each set of Params is a key and its rowid; OpFillTree takes its place with IndexRecords
	OpCatchUpIndex // up to Params[0] (INTEGER) rows that have changed meanwhile get their present keys
	OpAdoptIndex   // the keys become the index; if Params[0] (INTEGER), after catching up with all rows
	OpDropBuild    // what there is of the build goes
	// OpFillTree appends to any build, and the next two kinds replace tables by one. Stage is the number of the build.
	OpFillTree     // the tree with the number Params[0] (INTEGER) gets the next records, Params[1] (BLOB)
	OpVacateTables // OpClearTables, and foreign keys are not checked for the rest of the entry
	OpAdoptTrees   // the trees take the places of others; for each Params has its name, its definition, and whether it is a table
	// The kinds of row changes that go ahead of their entry. Stage is the number of the build.
	// A record has an encoded Entry with the settings for its one OpChangeRow.
	OpFillPatch // each of Params (BLOB) is a record; it is only read, for OpFillTree has taken its place
	// OpApplyPatch: the records run in order, without CHECK constraints, and the build goes. Params are the tables that they change. With
	// PatchRanges two INTEGERs may come before these: only the records with such rowids run then, and the build stays.
	OpApplyPatch
	// OpKeepPart: the first BLOB of the next OpFillTree or OpFillPatch of the build Stage begins with the
	// Params[0] (BLOB) of all these.
	OpKeepPart
	OpMessage // the change stream gets a message with the prefix Params[0] and the content Params[1] (BLOB)
	OpOrigin  // something about a replication origin: see Origin

	// The kinds of TreeWrites.

	OpWrite    // each set of Params is a row or a key, as Change says
	OpExpect   // Params are a Search; unless its rows have the digest Expect, the entry is a Conflict
	OpRecheck  // Params are Ranges; unless these have that digest, the entry is Outdated: its proposer checks a constraint again
	OpDraw     // the sequence Params[0] gives Params[1] values; both are INTEGER
	OpSetValue // setval, with its three arguments as INTEGER
	OpNotify   // each set of Params is a channel and a payload
	// OpAddIndex makes the index that SQL defines, without a look at its table. It has the keys of the build Stage, or with 0 none. If
	// Params[0] (INTEGER) says that this build is tracked, the entry is Outdated unless the build has caught up. A plain index
	// has its columns in Params[1:], and catches up by itself.
	OpAddIndex
	// OpCatchUpKeys is for the tracked build Stage of the index SQL. Each set of Params has a rowid, the hash of the tracked fields or
	// NULL for a deleted row, and two BLOBs with the values of the old and the new key.
	OpCatchUpKeys
	OpUnfilled // the inverted index Params[0] may lack the rows from the rowid Params[1] (INTEGER) on, or with NULL none
	// OpUnclaimed names the tables Params (INTEGER), in which the transaction has given keys of an EXCLUDE constraint or a deferrable key without
	// claiming them. It does not go together with another writer of such a table if one of the two is prepared.
	OpUnclaimed
	// OpAnnex says that the rows and messages of the entry give no records of the change stream, since the build Stage has these. The next ones
	// are Params[1] bytes from the place Params[0] on, and name the tables Params[2:]. All are INTEGER.
	OpAnnex
	// OpEdit changes rows of the system as Edit says. With Returns, each changed row gives the first column that it sets.
	OpEdit
	OpDefine      // SQL is the definition of a new table, plain index or column, as sqlite_schema keeps it
	OpDropTrigger // the trigger Params[0] goes, if an earlier format has left one
	opStepEnd
)

var kindNames = map[OpKind]string{
	OpExec: "statement", OpStageAppend: "keep rows", OpStageExec: "use the rows kept", OpStageDiscard: "drop the rows kept",
	OpOpenSession: "open a session", OpExpireSessions: "end old sessions", OpFence: "give up a request", OpNoop: "nothing",
	OpAdvisory: "advisory locks", OpDrawXacts: "draw transaction ids", OpSettleXact: "decide a transaction",
	OpSkipped: "skipped", OpCheckSkipped: "compare what was skipped", OpDigest: "digest rows", OpRaiseVersion: "raise the version",
	OpDefer: "defer foreign keys", OpUncheck: "leave foreign keys unchecked", OpCheck: "check foreign keys", OpSet: "change settings",
	OpDefineTable: "define a table", OpDropTables: "drop tables", OpUniqueIndex: "create a unique index",
	OpChangeRow: "change rows as found", OpEstimate: "record statistics", OpReturnValues: "give back values of a sequence",
	OpStagePart: "keep a part of rows", OpPrepare: "prepare the transaction", OpFinishPrepared: "finish a prepared transaction",
	OpDropColumns: "drop columns", OpFillColumn: "fill a new column", OpClearTables: "empty tables", OpDropIndex: "drop an index",
	OpLoad: "load a part of a database", OpCompact: "give space back", OpFillIndex: "store keys of an index", OpCatchUpIndex: "bring keys of an index up to date",
	OpAdoptIndex: "make the keys an index", OpDropBuild: "drop what was built",
	OpFillTree: "store records of a table", OpVacateTables: "empty tables that are replaced", OpAdoptTrees: "replace tables",
	OpFillPatch: "keep changes of rows", OpApplyPatch: "change rows as kept", OpKeepPart: "keep a part of a long record",
	OpSlot: "replication slots", OpMessage: "emit a message", OpOrigin: "replication origin",
	OpWrite: "write", OpExpect: "expect rows as found", OpRecheck: "expect keys as checked", OpDraw: "draw from a sequence", OpSetValue: "set a sequence",
	OpNotify: "notify", OpAddIndex: "add an index", OpCatchUpKeys: "replace keys of an index", OpUnfilled: "note how far an index is filled",
	OpUnclaimed: "note unclaimed keys", OpBeginXact: "draw a transaction id", OpAnnex: "add records to the change stream",
	OpEdit: "edit rows", OpDefine: "define", OpDropTrigger: "drop a trigger",
}

// String says what the kind does.
func (k OpKind) String() string { return kindNames[k] }

func (k OpKind) valid() bool {
	return k >= OpExec && k < opControlEnd || k >= OpDefer && k < opStepEnd
}

// IsControl tells whether the kind is a control command.
func (k OpKind) IsControl() bool { return k >= OpOpenSession && k < opControlEnd }

// Operation is one step of an Entry.
type Operation struct {
	Kind      OpKind
	Statement int           // index of the client statement it belongs to
	SQL       string        // SQLite SQL, parameters ?1..?n
	Params    []types.Value // n × sets
	Sets      int           // how often SQL runs, each with its own n parameters; 0 means 1
	Counts    bool          // its changed rows count into the statement's tag
	Returns   bool          // its rows are the statement's RETURNING rows
	Read      bool          // a validated read
	Verb      int           // place in SQL behind the word INSERT or UPDATE, if it is one of them
	Sequences bool          // SQL reads or writes the tables of sequences by itself
	Defers    bool          // SQL declares a foreign key that is checked at the end of transactions
	Upserts   bool          // SQL is an INSERT with ON CONFLICT
	Stage     uint64        // the number of a build, or of a stage
	Table     string        // whose rows OpWrite or OpChangeRow changes, or OpStageExec in its place
	Change    *RowChange    // of these two kinds (RowChanges); an OpChangeRow may have only SQL, Table, Verb and Moves
	Edit      *rowedit.Edit // of OpEdit
	Expect    []byte        // nil, or the digest of the result that the client was shown
	StepsMax  int64         // of SQLite's machine that SQL may take for each set; 0 where its table bounds them
	Builds    string        // the table of whose rows it makes an index or, with a Verb, a copy; it is not in the log
	Moves     bool          // RowChange.Moves
	Needs     Feature       // the operation must not be proposed in a format without that; it is not in the log
}

// Entry is one transaction or control command, as the log carries it.
type Entry struct {
	Request       RequestID
	Database      uint32 // OID of the one that it is for; 0 is the first, which every cluster has
	Shares        bool   // it changes what all databases share, and is alone in its batch
	Moment        Moment
	Settings      []Setting // sorted by name, non-default, only those results depend on
	Dependencies  []Dependency
	ChangesSchema bool
	Operations    []Operation

	// Writes are the tables whose rows the entry changes, and Unchanged what has to hold for it to be
	// applied. Both are written from Version6 on.
	Writes    []uint32
	Unchanged []Condition

	// Vouched tells that the node which proposed the entry understands its texts and settings: one that
	// does not has to stop. It is written from Version6 on.
	Vouched bool
	// Rehearsed tells that the transaction has run on its client's node: what it costs is known
	// to be bearable, and the share of work of an entry that nobody has run does not bound it.
	Rehearsed bool
	// Snapshot is the state in which the results were found that the operations expect. Nodes of
	// version 5 write it, and nothing depends on it.
	Snapshot Index
	// Xact is the id of the transaction, 0 for none.
	Xact int64
	// Owner names the row and table locks that the transaction holds at the leader (package
	// locks): they end where the entry is applied. Nothing that is kept depends on it.
	Owner string
	// Sender is the number of the session, as its client knows it, where an operation
	// notifies: who receives a notification is told.
	Sender uint32
	// Drawn is what the session drew last from each sequence in earlier transactions, by
	// sequence, and LastDrawn the sequence of lastval; only where an operation asks.
	Drawn     []Draw
	LastDrawn uint32
	// Values are what nextval gave while the transaction ran, in order, by sequence: it
	// gives the same again. They were drawn through the log before.
	Values map[uint32][]int64

	// Note is an encoded Note, or nil. It is written from Version6 on.
	Note []byte

	// Format, unless it is 0, is the one that the operations were made for. The entry is written in that format, whichever is in force.
	Format Version
	// Costly is not written: it tells who proposes the entry that applying it takes long.
	Costly bool
	// Nor are these, which tell how much of a disk it needs: that it adds data although no operation has a Verb,
	// and about the bytes of the pages that its row changes write.
	Grows   bool
	Dirties int64
	// Notice is not written either. It is a call that the leader serves as soon as the entry has its place in the order of the log:
	// the number of a method, and its payload. It may be nil.
	Notice []byte
}

// Control returns the kind of a control entry, or 0.
func (e *Entry) Control() OpKind {
	if len(e.Operations) == 1 && e.Operations[0].Kind.IsControl() {
		return e.Operations[0].Kind
	}
	return 0
}
