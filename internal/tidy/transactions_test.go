package tidy

import (
	"go/ast"
	"slices"
	"strings"
	"testing"
)

// A transaction keeps its changes in a write buffer and nowhere else.
func TestTransactionsHaveOneStore(t *testing.T) {
	withoutSQLite := []string{"txn", "txn/writebuffer", "txn/tablewriter", "txn/changeset", "txn/catalogrows", "txn/local", "txn/placeholder", "txn/deferred"}
	for _, f := range load(t) {
		if top, _, _ := strings.Cut(f.room, "/"); !f.inProduct() || top != "txn" && top != "session" {
			continue
		}
		if slices.Contains(withoutSQLite, f.room) && slices.Contains(f.imports(), "sqlfsm/sqlite") {
			t.Errorf("%s imports sqlfsm/sqlite", f.path)
		}
		for n := range ast.Preorder(f.ast) {
			if s, ok := n.(*ast.SelectorExpr); ok && s.Sel.Name == "Workspace" {
				t.Errorf("%s uses a workspace, which is only for the rehearsals of the state machine", f.path)
			}
		}
	}
}
