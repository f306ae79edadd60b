package sqlfsm

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
	"polyreme/sqlfsm/stream"
)

// Data that go ahead of their entry (docs/decisions/0139)
//
// A build is some trees of records that no query knows. Short entries begin it and append records to it, and then one entry adopts it
// or drops it. The records are the keys of an index (indexbuild.go), the content of tables (replace.go), row changes (patch.go), or
// a part of the change stream (package stream).

// Build is the random number of a build.
type Build uint64

const buildPrefix = "polyreme_build_"

// name is what the names of all its tables and triggers begin with.
func (b Build) name() string      { return buildPrefix + strconv.FormatUint(uint64(b), 10) }
func (b Build) tree(n int) string { return b.name() + "_" + strconv.Itoa(n) }
func (b Build) parts() string     { return b.name() + "_parts" }

// buildNamed returns the build that a table or a trigger belongs to.
func buildNamed(name string) (b Build, ok bool) {
	rest, ok := strings.CutPrefix(name, buildPrefix)
	digits, _, _ := strings.Cut(rest, "_")
	n, err := strconv.ParseUint(digits, 10, 64)
	return Build(n), ok && err == nil
}

// ErrBuildLost is for a build that was swept, or whose table was emptied or altered: its node has lost its locks.
var ErrBuildLost = pgerr.New(pgerr.SerializationFailure, "could not serialize access due to an interrupted build of an index or a table").
	WithHint("The transaction might succeed if retried.")

// Shape is the definition of the table that has a tree of a build.
type Shape string

// The shapes of trees whose columns do not matter. IndexShape makes the others.
const (
	RowsShape Shape = "(record)"                           // each record has a rowid
	KeysShape Shape = "(record PRIMARY KEY) WITHOUT ROWID" // each record is a key
)

// Begin returns the operations that make an empty tree of each shape.
func (b Build) Begin(shapes ...Shape) []raftlog.Operation {
	operations := []raftlog.Operation{raftlog.Define("CREATE TABLE " + b.parts() + " (part)")}
	for n, shape := range shapes {
		operations = append(operations, raftlog.Define("CREATE TABLE "+b.tree(n)+" "+string(shape)))
	}
	return operations
}

// Append returns the operation that stores a list of records (sqlite/records.go) at the end of the tree with a number.
func (b Build) Append(tree int, list []byte) raftlog.Operation {
	return raftlog.Operation{Kind: raftlog.OpFillTree, Stage: uint64(b), Params: []types.Value{types.IntValue(int64(tree)), types.BlobValue(list)}}
}

// Part returns the operation that keeps the next bytes of a list which is too long for a short entry. Append has the end of that list.
func (b Build) Part(bytes []byte) raftlog.Operation {
	return raftlog.Operation{Kind: raftlog.OpKeepPart, Stage: uint64(b), Params: []types.Value{types.BlobValue(bytes)}}
}

// Drop returns the operation that drops whatever there is of the build.
func (b Build) Drop() raftlog.Operation {
	return raftlog.Operation{Kind: raftlog.OpDropBuild, Stage: uint64(b)}
}

// Builds returns those that the file has something of.
func (s *Store) Builds(ctx context.Context) (builds []Build, err error) {
	err = s.Read(ctx, func(conn *sqlite.Conn) error {
		names, err := conn.QueryTexts("SELECT name FROM sqlite_schema WHERE type = 'table' AND name GLOB ?", buildPrefix+"*")
		for _, name := range names {
			if b, ok := buildNamed(name); ok && !slices.Contains(builds, b) {
				builds = append(builds, b)
			}
		}
		return err
	})
	return builds, err
}

// SchemaCookie returns a number that moves whenever the file gets other tables, also those that no catalog has.
func (s *Store) SchemaCookie() uint32 { return s.parsed.Load().Newest() }

// requireBuild fails for one that is not there any more.
func (x *executor) requireBuild(b Build) error {
	there, err := x.conn.HasTable(b.tree(0))
	if !there {
		return cmp.Or(err, error(ErrBuildLost))
	}
	return nil
}

var errMalformedTrees = pgerr.New(pgerr.ProtocolViolation, "an operation that replaces a table is malformed")

// appendToBuild is OpKeepPart and OpFillTree.
func (x *executor) appendToBuild(op *raftlog.Operation) error {
	b, p := Build(op.Stage), op.Params
	switch err := x.requireBuild(b); {
	case err != nil:
		return err
	case op.Kind == raftlog.OpKeepPart && len(p) == 1:
		return x.conn.Run("INSERT INTO "+b.parts()+" VALUES (?1)", p[0])
	case op.Kind != raftlog.OpFillTree || len(p) != 2:
		return errMalformedTrees
	}
	list, err := x.afterParts(b, p[1].Bytes)
	if err != nil {
		return err
	}
	return x.conn.AppendRecords(b.tree(int(p[0].Int64())), list)
}

// afterParts returns the parts that wait, followed by an end, and drops them.
func (x *executor) afterParts(b Build, end []byte) (whole []byte, err error) {
	parts, err := x.conn.Prepare("SELECT part FROM " + b.parts() + " ORDER BY rowid")
	if err != nil {
		return nil, err
	}
	defer parts.Release()
	for {
		switch more, err := parts.Step(); {
		case err != nil:
			return nil, err
		case more:
			whole = append(whole, parts.ColumnBytes(0)...)
		case whole == nil:
			return end, nil
		default:
			return append(whole, end...), x.conn.Run("DELETE FROM " + b.parts())
		}
	}
}

// dropBuild is OpDropBuild.
func (x *executor) dropBuild(b Build) error {
	if needed, err := stream.Needs(x.conn, b.tree(0)); needed || err != nil { // Its entry has overtaken this one.
		return err
	}
	return cmp.Or(x.dropTrees(b), x.oldBuild(b).Untrack(b.name(), b.changed()))
}

// dropTrees drops the tables that Begin has made, if they are there.
func (x *executor) dropTrees(b Build) error {
	var tables []string
	for {
		there, err := x.conn.HasTable(b.tree(len(tables)))
		if err != nil || !there && tables == nil {
			return err
		} else if !there {
			return x.conn.UnlinkTables(append(tables, b.parts()))
		}
		tables = append(tables, b.tree(len(tables)))
	}
}
