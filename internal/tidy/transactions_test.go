package tidy

import (
	"go/ast"
	"slices"
	"strings"
	"testing"
)

// A transaction keeps its changes in a write buffer and nowhere else.
func TestTransactionsHaveOneStore(t *testing.T) {
	// bulk sends records in SQLite's encoding, and resultset opens the cursors of a snapshot.
	withSQLite := []string{"txn/bulk", "txn/resultset"}
	for _, f := range load(t) {
		top, _, _ := strings.Cut(f.room, "/")
		if !f.inProduct() || top != "txn" && top != "session" {
			continue
		}
		if top == "txn" && !slices.Contains(withSQLite, f.room) && slices.Contains(f.imports(), "sqlfsm/sqlite") {
			t.Errorf("%s imports sqlfsm/sqlite", f.path)
		}
		for n := range ast.Preorder(f.ast) {
			if s, ok := n.(*ast.SelectorExpr); ok && s.Sel.Name == "Workspace" {
				t.Errorf("%s uses a workspace, which is only for the rehearsals of the state machine", f.path)
			}
		}
	}
}
