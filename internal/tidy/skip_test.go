package tidy

import (
	"go/ast"
	"slices"
	"testing"
)

// TestNothingIsSkipped: go test prints ok for a package whose tests were skipped, so a test runs or fails.
func TestNothingIsSkipped(t *testing.T) {
	for _, f := range load(t) {
		if f.inProduct() {
			continue
		}
		ast.Inspect(f.ast, func(n ast.Node) bool {
			if s, ok := n.(*ast.SelectorExpr); ok && skips(s) {
				t.Errorf("%s: a test may not be skipped: let it fail where something is missing, or give its file a build tag and a target in the Makefile",
					f.set.Position(s.Pos()))
			}
			return true
		})
	}
}

// skips tells whether a selector is a method of testing.TB that skips. The log has a method Skip, too.
func skips(s *ast.SelectorExpr) bool {
	receiver := s.X
	if field, ok := receiver.(*ast.SelectorExpr); ok {
		receiver = field.Sel
	}
	name, ok := receiver.(*ast.Ident)
	return s.Sel.Name == "Skipf" || s.Sel.Name == "SkipNow" || s.Sel.Name == "Skip" && ok && slices.Contains([]string{"t", "tb", "b", "f"}, name.Name)
}
