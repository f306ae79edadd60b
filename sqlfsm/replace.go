package sqlfsm

import (
	"slices"

	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

// Tables that are replaced in short entries (docs/decisions/0063)
//
// The records of a table and of its indexes come in pieces from the client's node, into the trees of a
// build. The entry of the transaction empties the real table, so that its DDL has no rows to go over, and ends by
// giving it these records (sqlite/records.go).

// Replacement is a build for that.
type Replacement struct {
	Build  Build
	Tables []string      // with those of inverted indexes
	Trees  []sqlite.Tree // of the tables
}

// Shapes are those of its trees.
func (r *Replacement) Shapes() []Shape {
	shapes := make([]Shape, len(r.Trees))
	for n, t := range r.Trees {
		if shapes[n] = RowsShape; t.Keyed {
			shapes[n] = KeysShape
		}
	}
	return shapes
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
func (x *executor) vacate(op *raftlog.Operation) error {
	x.unchecked, x.vacated = true, true
	if err := x.conn.SetForeignKeys(false); err != nil {
		return err
	}
	return x.clearTables(op)
}

// adoptTrees is OpAdoptTrees.
func (x *executor) adoptTrees(op *raftlog.Operation) error {
	b, p := Build(op.Stage), op.Params
	if err := x.requireBuild(b); err != nil {
		return err
	} else if len(p)%3 != 0 {
		return errMalformedTrees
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
		return ErrBuildLost
	}
	return x.dropTrees(b)
}
