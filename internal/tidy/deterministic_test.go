package tidy

import (
	"go/ast"
	"go/build"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

// applying are the rooms that make what is in the file from what is in the log. They and all
// rooms that they import may not ask for the time, for randomness or for the environment, nor
// depend on the order of a map.
var applying = []string{"sqlfsm", "sqlfsm/treewriter", "sqlfsm/violation", "sqlfsm/legacy", "sqlfsm/advisory", "sqlfsm/xacts", "sqlfsm/stream", "sqlfsm/replay", "logical/changes"}

// exempt are files of deterministic rooms that are not part of applying: they
// look after files and connections.
var exempt = map[string]string{
	"raftlog/store.go": "the log's own housekeeping", "raftlog/repair.go": "segment meta data",
	"sqlfsm/readers/pool.go": "age of leases", "sqlfsm/checkpoint.go": "age and size of the write-ahead log",
	"sqlfsm/store.go": "configuration", "sqlfsm/readers/turns.go": "turns of connections that do not apply",
	"sqlfsm/reclaim.go": "pauses between steps that change no rows", "raftlog/durable/large.go": "pauses while files are shortened or removed",
	"pgsql/exec/counters.go": "times for EXPLAIN ANALYZE", "sqlfsm/readers/workers.go": "how many workers a query has",
	"raftlog/atrest/key.go": "keys and nonces, which change no plain byte", "memory/watch.go": "it cancels only clients, and apply has no account",
}

var banned = map[string][]string{
	"time": {"Now", "Since", "Until", "After", "Sleep", "Tick", "NewTimer", "NewTicker", "AfterFunc", "Local", "LoadLocation"},
	"os":   {"Getenv", "LookupEnv", "Environ", "Hostname", "Getpid"},
}

var bannedImports = []string{"math/rand", "crypto/rand"}

// imports are the rooms that a file imports.
func (f *file) imports() (rooms []string) {
	for _, i := range f.ast.Imports {
		path, _ := strconv.Unquote(i.Path.Value)
		if room, ok := strings.CutPrefix(path, "polyreme/"); ok {
			rooms = append(rooms, room)
		}
	}
	return rooms
}

// deterministic returns the files of the rooms that applying reaches, by room.
func deterministic(files []file) map[string][]*file {
	reached := map[string][]*file{}
	for next := applying; len(next) > 0; {
		room := next[0]
		next = next[1:]
		if reached[room] != nil {
			continue
		}
		for i := range files {
			if f := &files[i]; f.room == room && !f.test {
				reached[room] = append(reached[room], f)
				next = append(next, f.imports()...)
			}
		}
	}
	return reached
}

func TestDeterministicRooms(t *testing.T) {
	for _, files := range deterministic(load(t)) {
		for _, f := range files {
			if exempt[f.path] == "" {
				checkDeterministic(t, f)
			}
		}
	}
}

func checkDeterministic(t *testing.T, f *file) {
	for _, i := range f.ast.Imports {
		path, _ := strconv.Unquote(i.Path.Value)
		for _, b := range bannedImports {
			if path == b {
				t.Errorf("%s imports %s in a deterministic room", f.path, path)
			}
		}
	}
	ast.Inspect(f.ast, func(n ast.Node) bool {
		s, ok := n.(*ast.SelectorExpr)
		if !ok {
			return true
		}
		x, ok := s.X.(*ast.Ident)
		if !ok || x.Obj != nil {
			return true
		}
		for _, name := range banned[x.Name] {
			if s.Sel.Name == name {
				t.Errorf("%s: %s.%s in a deterministic room", f.set.Position(n.Pos()), x.Name, name)
			}
		}
		return true
	})
}

// anyOrder begins the comment that says why the order of a map does not matter.
const anyOrder = "// in any order: "

// TestMapOrder: who ranges over a map in a deterministic room says why its order does not
// matter. Tables that are written where they are used need not.
func TestMapOrder(t *testing.T) {
	exports := exportFiles(t)
	for room, files := range deterministic(load(t)) {
		set := files[0].set
		var asts []*ast.File
		for _, f := range files {
			if ok, err := build.Default.MatchFile(filepath.Join(root(t), f.room), filepath.Base(f.path)); ok && err == nil {
				asts = append(asts, f.ast)
			}
		}
		info := &types.Info{Types: map[ast.Expr]types.TypeAndValue{}}
		config := types.Config{Importer: importer.ForCompiler(set, "gc", func(path string) (io.ReadCloser, error) { return os.Open(exports[path]) })}
		if _, err := config.Check("polyreme/"+room, set, asts, info); err != nil {
			t.Fatal(err)
		}
		for _, f := range files {
			said := f.linesWith(anyOrder)
			ast.Inspect(f.ast, func(n ast.Node) bool {
				if r, ok := n.(*ast.RangeStmt); ok && rangesOverMap(info, r.X) && !said[set.Position(r.Pos()).Line] {
					t.Errorf("%s:%d: ranges over a map: sort it, or say behind the line why that need not be (%swhy)", f.path, set.Position(r.Pos()).Line, anyOrder)
				}
				return true
			})
		}
	}
}

// linesWith returns the lines that have a comment with a prefix.
func (f *file) linesWith(prefix string) map[int]bool {
	lines := map[int]bool{}
	for _, group := range f.ast.Comments {
		for _, c := range group.List {
			if strings.HasPrefix(c.Text, prefix) {
				lines[f.set.Position(c.Pos()).Line] = true
			}
		}
	}
	return lines
}

func rangesOverMap(info *types.Info, x ast.Expr) bool {
	if _, written := x.(*ast.CompositeLit); written {
		return false
	}
	kind := info.Types[x].Type
	if kind == nil {
		return false
	}
	_, ok := kind.Underlying().(*types.Map)
	return ok
}

// exportFiles returns where the compiler has what each package exports.
func exportFiles(t *testing.T) map[string]string {
	t.Helper()
	args := []string{"list", "-export", "-deps", "-f", "{{.ImportPath}} {{.Export}}"}
	for _, room := range applying {
		args = append(args, "polyreme/"+room)
	}
	out, err := exec.CommandContext(t.Context(), "go", args...).Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	files := map[string]string{}
	for line := range strings.Lines(string(out)) {
		path, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		files[path] = file
	}
	return files
}

// readers are files that may look into the text of SQL outside of pgsql.
var readers = map[string]string{
	"raftlog/version1.go":       "entries that say by texts what they do",
	"sqlfsm/sqlite/declared.go": "definitions that only SQLite keeps", "sqlfsm/sqlite/define.go": "the name in a CREATE TABLE",
	"sqlfsm/sqlite/understand.go": "the names that a build must know", "sqlfsm/sqlite/columns.go": "the columns in a CREATE TABLE",
}

// searches are the functions that find something in a text or take it apart.
var searches = []string{"Contains", "HasPrefix", "HasSuffix", "Index", "LastIndex", "Cut", "Split", "Fields", "Replace", "Count", "EqualFold", "Trim"}

// TestTextsAreNotRead: what a statement does is said in types (pgsql/effect, raftlog.OpKind).
// Outside of pgsql nobody searches SQL for it, nor goes by a command tag.
func TestTextsAreNotRead(t *testing.T) {
	for _, f := range load(t) {
		if f.test || strings.HasPrefix(f.room, "pgsql/") || strings.HasPrefix(f.room, "internal/") || strings.HasPrefix(f.room, "integration") || readers[f.path] != "" {
			continue
		}
		ast.Inspect(f.ast, func(n ast.Node) bool {
			if readsText(n) {
				t.Errorf("%s: goes by the text of a statement: say it in types", f.set.Position(n.Pos()))
			}
			return true
		})
	}
}

func TestReadsText(t *testing.T) {
	for text, want := range map[string]bool{
		`strings.Contains(op.SQL, "currval")`: true, `strings.HasPrefix(sql[at:], "OR ")`: true, `strings.Contains(p.querySQL(), "x")`: true,
		`p.Tag == "UPDATE"`: true, `"NOTIFY" != p.planned.Tag`: true, `p.SQL == ""`: false, `strings.Contains(e.Message, "too big")`: false,
		`strings.Clone(sql[:9])`: false, `p.Kind == plan.Write`: false,
	} {
		x, err := parser.ParseExpr(text)
		if err != nil {
			t.Fatal(err)
		}
		if got := readsText(x); got != want {
			t.Errorf("%s reads a text: %v", text, got)
		}
	}
}

// readsText tells whether a node searches SQL, or chooses by it or by a command tag.
func readsText(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.CallExpr:
		return searchesSQL(n)
	case *ast.BinaryExpr:
		return (n.Op == token.EQL || n.Op == token.NEQ) && (namesText(n.X) && isWord(n.Y) || namesText(n.Y) && isWord(n.X))
	case *ast.SwitchStmt:
		return n.Tag != nil && namesText(n.Tag)
	}
	return false
}

// searchesSQL tells whether a call of a function of strings or bytes looks into SQL.
func searchesSQL(call *ast.CallExpr) bool {
	s, ok := call.Fun.(*ast.SelectorExpr)
	if !ok {
		return false
	}
	if x, ok := s.X.(*ast.Ident); !ok || x.Name != "strings" && x.Name != "bytes" {
		return false
	}
	search := false
	for _, name := range searches {
		search = search || strings.HasPrefix(s.Sel.Name, name)
	}
	return search && len(call.Args) > 0 && namesText(call.Args[0])
}

// namesText tells whether an expression is SQL or a command tag, by its name.
func namesText(x ast.Expr) bool {
	switch x := x.(type) {
	case *ast.Ident:
		return x.Name == "sql"
	case *ast.SelectorExpr:
		return x.Sel.Name == "SQL" || x.Sel.Name == "Tag" || x.Sel.Name == "sql"
	case *ast.SliceExpr:
		return namesText(x.X)
	case *ast.CallExpr: // querySQL()
		if s, ok := x.Fun.(*ast.SelectorExpr); ok {
			return strings.HasSuffix(s.Sel.Name, "SQL")
		}
	}
	return false
}

// isWord tells whether an expression is a text with something in it.
func isWord(x ast.Expr) bool {
	l, ok := x.(*ast.BasicLit)
	return ok && l.Kind == token.STRING && len(l.Value) > 2
}
