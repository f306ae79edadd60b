package raftlog

// Feature is something that a format has brought. Code asks for a feature by its name, and never compares versions:
//
//	if store.Version().Has(raftlog.Conditions) { … }
//
// A question is asked for one of two reasons.
//
//   - Logs, files and archives of every released format are read for ever. Applying an old entry must do what its
//     release did, so these questions stay.
//   - While a cluster of the last release is upgraded node by node, the new nodes write only what the old ones
//     understand. These questions go when that release is no longer the last.
type Feature uint8

// The features.
const (
	// Those of released formats.

	TypedOperations      Feature = iota // entries have fields and kinds for what stood in settings and texts
	StepLimits                          // an operation has a limit of SQLite's steps
	Conditions                          // an entry says which tables it writes and which must be unchanged; the file records the last write of each
	RowMoves                            // a row change says whether it moves its row to another rowid
	VouchedEntries                      // a node stops at an entry that its proposer understood and it does not
	FormatOfEachDatabase                // the file of each database records the format, and not only that of the first
	UnlinkedTrees                       // the pages of a dropped table are freed later, and a file may be shortened
	TooCostlyStatus                     // an entry that uses up its steps or its work has a status of its own
	UnboundedRehearsals                 // the functions of an entry that has run on its client's node may do any amount of work
	DrawsOfFailures                     // the result of a failed entry has the values that it drew from sequences
	LateViolations                      // a violated foreign key is named also after thousands of sound rows
	PreparedLocks                       // a prepared transaction keeps its locks, and is refused as soon as it is too large
	AdvisoryOvertaking                  // a deadlock that only the order of a queue causes is solved by going first

	// Those of released formats that functions ask for.

	PackedArrays     // arrays are joined without being decoded, which is less work
	TypedMode        // mode() compares values by their type, and not by their bytes
	NullRows         // hstore takes a NULL of a composite type for a row of NULLs
	JSONPathDatetime // jsonpath has the method .datetime()
	Normalization    // normalize() takes text that is not ASCII
	SizeExponents    // pg_size_bytes takes an exponent

	// Those of format 7.

	SchemaWithinEntry // functions see the types that earlier operations of their entry have made
	LongSearchWords   // to_tsquery and websearch_to_tsquery leave out a word that is too long, and do not fail
	OldestViolations  // an error names the oldest of the violated keys, and shows the row that a check refuses in an upsert
	MoreHashes        // floats, numerics, intervals, arrays, ranges, jsonb and some other types have hash functions and hash partitions
	Slots             // databases have replication slots, and a change stream
	PatternBrackets   // a brace that begins no bound is a character of a regular expression, and brackets of SIMILAR TO nest
	LaterDialect      // definitions and writes may have the syntax, the functions and the input forms of PostgreSQL 16 to 18
	Subscriptions     // databases have subscriptions and replication origins
	RowVersions       // each write gives its rows a version, which is xmin
	TypedRowChanges   // the log has a RowChange in the place of the statement that changes rows

	// Those of format 8.

	TreeWrites        // apply writes rows through cursors, and the entry brings all keys that need an expression
	LongNodeMarks     // nodes are told apart by millions of marks
	XactCounter       // each transaction id is drawn by an entry of its own
	RegexpPreferences // a regular expression and its groups match as much or as little as in PostgreSQL
	KeyForms          // tables keep -0 in arrays and vectors, and the trailing blanks of bpchar

	featureCount
)

// formats has the format that has brought each feature.
var formats = [featureCount]Version{
	TypedOperations: Version2,
	StepLimits:      Version4,

	Conditions:           Version6,
	RowMoves:             Version6,
	VouchedEntries:       Version6,
	FormatOfEachDatabase: Version6,
	UnlinkedTrees:        Version6,
	TooCostlyStatus:      Version6,
	UnboundedRehearsals:  Version6,
	DrawsOfFailures:      Version6,
	LateViolations:       Version6,
	PreparedLocks:        Version6,
	AdvisoryOvertaking:   Version6,
	PackedArrays:         Version6,
	TypedMode:            Version6,
	NullRows:             Version6,
	JSONPathDatetime:     Version6,
	Normalization:        Version6,
	SizeExponents:        Version6,

	SchemaWithinEntry: Version7,
	LongSearchWords:   Version7,
	OldestViolations:  Version7,
	MoreHashes:        Version7,
	Slots:             Version7,
	PatternBrackets:   Version7,
	LaterDialect:      Version7,
	Subscriptions:     Version7,
	RowVersions:       Version7,
	TypedRowChanges:   Version7,

	TreeWrites:        Version8,
	LongNodeMarks:     Version8,
	XactCounter:       Version8,
	RegexpPreferences: Version8,
	KeyForms:          Version8,
}

// Writable reports whether this release writes clients' entries in a format: its own, and that of the last release. A cluster
// of an older format opens, and its leader raises the format before any client is let in.
func (v Version) Writable() bool { return v >= LastReleased }

// Has reports whether a format has a feature.
func (v Version) Has(f Feature) bool { return v >= formats[f] }
