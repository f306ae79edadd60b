package sqlite

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

const libraryPath = "modernc.org/sqlite/lib"

var (
	linkDirective = regexp.MustCompile(`(?m)^//go:linkname \w+ (\S+)\nfunc \w+(.*)$`)
	privateFunc   = regexp.MustCompile(`^func (_\w+)(.*) \{$`)
	typeAlias     = regexp.MustCompile(`^type (\w+) = (\w+)$`)
)

// TestLinkedSignatures compares each declaration of linked.go with the definition in SQLite's source.
func TestLinkedSignatures(t *testing.T) {
	defined, aliases := readLibrary(t)
	files, err := filepath.Glob("*.go")
	must(t, err)
	compared := 0
	for _, file := range files {
		source, err := os.ReadFile(file)
		must(t, err)
		for _, link := range linkDirective.FindAllStringSubmatch(string(source), -1) {
			if file != "linked.go" {
				t.Errorf("%s links %s: declare that in linked.go", file, link[1])
			}
			definition, ok := defined[strings.TrimPrefix(link[1], libraryPath+".")]
			if !ok {
				t.Errorf("SQLite has no function %s", link[1])
			} else if ours, theirs := signature(t, link[2], nil), signature(t, definition, aliases); ours != theirs {
				t.Errorf("%s is declared as %s, but defined as %s", link[1], ours, theirs)
			}
			compared++
		}
	}
	if compared == 0 {
		t.Error("no linked function was found")
	}
}

// readLibrary returns the parameters and results of SQLite's private functions, and what its type aliases stand for.
// The source is generated, and so large that only these lines of it are parsed.
func readLibrary(t *testing.T) (functions, aliases map[string]string) {
	files, err := exec.Command("go", "list", "-f", `{{range .GoFiles}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}`, libraryPath).Output()
	must(t, err)
	functions, aliases = map[string]string{}, map[string]string{}
	for file := range strings.SplitSeq(strings.TrimSpace(string(files)), "\n") {
		source, err := os.ReadFile(file)
		must(t, err)
		for line := range strings.SplitSeq(string(source), "\n") {
			if m := privateFunc.FindStringSubmatch(line); m != nil {
				functions[m[1]] = m[2]
			} else if m := typeAlias.FindStringSubmatch(line); m != nil {
				aliases[m[1]] = m[2]
			}
		}
	}
	return functions, aliases
}

// signature returns the types of a function's parameters and results, without names and aliases.
func signature(t *testing.T, text string, aliases map[string]string) string {
	x, err := parser.ParseExprFrom(token.NewFileSet(), "", "func"+text, 0)
	must(t, err)
	list := func(fields *ast.FieldList) string {
		var all []string
		for i := 0; fields != nil && i < len(fields.List); i++ {
			name := types.ExprString(fields.List[i].Type)
			for aliases[name] != "" {
				name = aliases[name]
			}
			for range max(len(fields.List[i].Names), 1) {
				all = append(all, name)
			}
		}
		return "(" + strings.Join(all, ", ") + ")"
	}
	f := x.(*ast.FuncType)
	return list(f.Params) + " " + list(f.Results)
}
