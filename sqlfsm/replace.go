package sqlfsm

import (
	"slices"
	"strconv"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// Tables that are replaced in short entries (docs/decisions/0063)
//
// The records of a table and of its indexes come in pieces from the workspace that has them, into tables of a build that no
// query knows. The entry of the transaction empties the real table, so that its DDL has no rows to go over, and ends by
// giving it these records (sqlite/records.go).

// Replacement is a build for that.
type Replacement struct {
	Build  Build
	Tables []string      // with those of inverted indexes
	Trees  []sqlite.Tree // of the tables
}

func (b Build) tree(n int) string { return b.keys() + "_" + strconv.Itoa(n) }

// Begin returns the operations that make a table for each tree.
func (r *Replacement) Begin() []raftlog.Operation {
	operations := []raftlog.Operation{r.Build.beginParts()}
	for n, t := range r.Trees {
		shape := " (record)"
		if t.Keyed {
			shape = " (record PRIMARY KEY) WITHOUT ROWID"
		}
		operations = append(operations, raftlog.Operation{Kind: raftlog.OpExec, SQL: "CREATE TABLE " + r.Build.tree(n) + shape})
	}
	return operations
}

// Fill returns the operation that stores the next records of the tree with a number. Their beginning may have come as parts.
func (r *Replacement) Fill(tree int, records []byte) raftlog.Operation {
	return raftlog.Operation{Kind: raftlog.OpFillTree, Stage: uint64(r.Build), Params: []types.Value{types.IntValue(int64(tree)), types.BlobValue(records)}}
}

// Vacate returns the operation that begins the entry of the transaction. tables are those that were there before it.
func Vacate(tables []string) raftlog.Operation {
	op := raftlog.Operation{Kind: raftlog.OpVacateTables}
	for _, table := range tables {
		op.Params = append(op.Params, types.TextValue(table))
	}
	return op
}

// Adopt returns the operation that ends it.
func (r *Replacement) Adopt() raftlog.Operation {
	op := raftlog.Operation{Kind: raftlog.OpAdoptTrees, Stage: uint64(r.Build)}
	for _, t := range r.Trees {
		op.Params = append(op.Params, types.TextValue(t.Name), types.TextValue(t.Definition), types.BoolValue(slices.Contains(r.Tables, t.Name)))
	}
	return op
}

// vacate is OpVacateTables.
func (x *executor) vacate(op *raftlog.Operation, result *raftlog.StatementResult) error {
	x.unchecked, x.vacated = true, true
	if err := x.conn.SetForeignKeys(false); err != nil {
		return err
	}
	return x.clearTables(op, result)
}

// replace is OpKeepPart, OpFillTree and OpAdoptTrees.
func (x *executor) replace(op *raftlog.Operation) error {
	b, p := Build(op.Stage), op.Params
	if there, err := x.conn.HasTable(b.tree(0)); err != nil {
		return err
	} else if !there {
		return errBuildLost
	}
	switch {
	case op.Kind == raftlog.OpKeepPart && len(p) == 1:
		return x.keepPart(b, p[0])
	case op.Kind == raftlog.OpFillTree && len(p) == 2:
		records, err := x.afterParts(b, p[1].Bytes)
		if err != nil {
			return err
		}
		return x.conn.AppendRecords(b.tree(int(p[0].Int64())), records)
	case op.Kind != raftlog.OpAdoptTrees || len(p)%3 != 0:
		return pgerr.New(pgerr.ProtocolViolation, "an operation that replaces a table is malformed")
	}
	var tables, from []string
	var trees []sqlite.Tree
	for tree := range slices.Chunk(p, 3) {
		name := string(tree[0].Bytes)
		from, trees = append(from, b.tree(len(from))), append(trees, sqlite.Tree{Name: name, Definition: string(tree[1].Bytes)})
		if tree[2].Bool() {
			tables = append(tables, name)
		}
	}
	if fits, err := x.conn.AdoptTrees(tables, trees, from); err != nil {
		return err
	} else if !fits {
		return errBuildLost
	}
	return x.dropTrees(b)
}

// dropTrees drops the tables that Replacement.Begin has made, if they are there.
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
