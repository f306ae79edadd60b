package tidy

import (
	"go/ast"
	"os"
	"slices"
	"strings"
	"testing"
)

// A write buffer is to take the place of the workspaces of transactions. These tests keep that change from going backwards, or stopping half way.

const workspaceUsers = "testdata/workspace_users.txt"

// namesWorkspace tells whether a file of txn or session names sqlfsm.Workspace, or the workspace of a transaction.
func (f *file) namesWorkspace() bool {
	if top, _, _ := strings.Cut(f.room, "/"); !f.inProduct() || top != "txn" && top != "session" {
		return false
	}
	for n := range ast.Preorder(f.ast) {
		if s, ok := n.(*ast.SelectorExpr); ok && (strings.HasSuffix(s.Sel.Name, "Workspace") || f.room == "txn" && s.Sel.Name == "space") {
			return true
		}
	}
	return false
}

func TestEverFewerFilesNameAWorkspace(t *testing.T) {
	text, err := os.ReadFile(workspaceUsers)
	if err != nil {
		t.Fatal(err)
	}
	left := strings.Fields(string(text))
	for _, f := range load(t) {
		if !f.namesWorkspace() {
			continue
		}
		if at := slices.Index(left, f.path); at >= 0 {
			left = slices.Delete(left, at, at+1)
		} else {
			t.Errorf("%s names a workspace, which no further file may do", f.path)
		}
	}
	for _, path := range left {
		t.Errorf("%s no longer names a workspace: take it out of %s", path, workspaceUsers)
	}
}

func TestTransactionsHaveOneStore(t *testing.T) {
	var workspace, buffer string
	for _, f := range load(t) {
		if f.namesWorkspace() {
			workspace = f.path
		}
		if f.inProduct() && slices.Contains(f.imports(), "txn/writebuffer") {
			buffer = f.path
		}
	}
	if workspace != "" && buffer != "" {
		t.Errorf("%s uses the write buffer while %s still names a workspace", buffer, workspace)
	}
}
