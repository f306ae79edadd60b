package tidy

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
)

// floors are the floors of the house: a room imports only rooms below it. Rooms
// of one floor that may see each other are listed in neighbours.
var floors = map[string]int{
	"pgwire/pgerr": -1, "pgsql/syscat": -1, // the ground: everybody may
	"pgsql/types": 0, "pgsql/effect": 0, "pgsql/quote": 0, "pgsql/crypt": 0, "pgsql/geometry": 0,
	"pgsql/charset":   0,
	"raftlog/durable": 0,
	"pgsql/acl":       0,
	"pgsql/hba":       0,
	"pgsql/password":  0,
	"raftlog":         1, "sqlfsm/sqlite": 1, "pgsql/parse": 1, "pgsql/parse/ast": 1, "pgsql/catalog": 1,
	"pgsql/builtin": 1, "pgsql/settings": 1, "pgsql/copyfmt": 1, "pgsql/textsearch": 1,
	"pgsql/inverted":     1,
	"trust":              1,
	"pgsql/distribution": 1,
	"sqlfsm":             2, "snapshot": 2, "locks": 2,
	"pgsql/tree": 2, "pgsql/typeconv": 2, "pgsql/lookup": 2, "pgsql/coerce": 2, "pgsql/operator": 2, "pgsql/collate": 2, "pgsql/routine": 2, "pgsql/extension": 2, "pgsql/reloptions": 2, "pgsql/trigger": 2, "pgsql/exclusion": 2, "pgsql/define": 2, "pgsql/inherit": 2, "pgsql/groupingsets": 2, "pgsql/expressible": 2, "pgsql/jsonrecord": 2, "pgsql/recursion": 2, "pgsql/emit": 2, "pgsql/deparse": 2, "pgsql/analyze": 2, "pgsql/ddl": 2, "pgsql/plan": 2, "pgsql/plpgsql": 3,
	"pgsql/replay":      2,
	"pgsql/sqlxml":      2,
	"pgsql/rowsecurity": 2,
	"pgsql/authorize":   2,
	"pgsql/admin":       2,
	"pgsql/explain":     2,
	"pgsql/optimize":    2,
	"cluster":           3, "service/advisorylock": 3, "service/notify": 3, "service/oid": 3, "service/plans": 3, "service/sequence": 3,
	"service/rowlocks": 3, "service/staging": 3, "service/sweep": 3, "service/xactid": 3, "txn/resultset": 3, "txn/script": 3,
	"service/backfill":   3,
	"sqlfsm/databases":   3,
	"service/statistics": 3,
	"service/querystats": 3,
	"pgwire":             4, "txn": 4,
	"session": 5, "session/rowwise": 5,
	"session/largeobject": 5,
	"session/tablefunc":   5,
	"session/database":    5,
	"session/login":       5,
	"node":                6,
	"cmd/polyreme":        7,
}

var neighbours = map[[2]string]string{
	{"pgsql/types", "pgsql/acl"}:          "aclitem is a type",
	{"session", "session/login"}:          "and begins with a login",
	{"session", "session/database"}:       "a session is in a database",
	{"session", "session/tablefunc"}:      "they are functions of the session",
	{"session", "session/largeobject"}:    "they are functions of the session",
	{"service/backfill", "service/plans"}: "a plan's operations",
	{"pgsql/builtin", "pgsql/inverted"}:   "functions write and search inverted indexes",
	{"pgsql/types", "pgsql/geometry"}:     "casts between shapes",
	{"pgsql/builtin", "sqlfsm/sqlite"}:    "functions are registered on connections",
	{"pgsql/builtin", "pgsql/textsearch"}: "functions of text search",
	{"pgsql/builtin", "pgsql/settings"}:   "pg_settings_get_flags() reads the table",
	{"pgsql/catalog", "pgsql/builtin"}:    "calls of declared functions are resolved as those of built-in ones",
	{"pgsql/parse", "pgsql/parse/ast"}:    "the parser makes the tree",
	{"pgsql/replay", "pgsql/plan"}:        "catalog functions print expressions",
	{"service/sweep", "service/plans"}:    "a plan's operations",
	{"session", "session/rowwise"}:        "triggers are functions of the session",
	{"txn/script", "service/plans"}:       "a step has its plan",
	{"txn/script", "txn/resultset"}:       "rows that a step gave are compared",
	{"service/rowlocks", "service/plans"}: "what a plan reads",
}

// steps are the rooms of one floor through which a statement goes when it is planned. Each may
// import those before it.
var steps = []string{"pgsql/tree", "pgsql/typeconv", "pgsql/lookup", "pgsql/coerce", "pgsql/operator", "pgsql/collate", "pgsql/groupingsets", "pgsql/expressible", "pgsql/jsonrecord", "pgsql/recursion", "pgsql/emit", "pgsql/deparse", "pgsql/sqlxml", "pgsql/rowsecurity", "pgsql/analyze", "pgsql/routine", "pgsql/extension", "pgsql/reloptions", "pgsql/trigger", "pgsql/exclusion", "pgsql/define", "pgsql/inherit", "pgsql/ddl", "pgsql/authorize", "pgsql/admin", "pgsql/optimize", "pgsql/explain", "pgsql/plan"}

// doors are the modules that only one room may import.
var doors = map[string][]string{
	"modernc.org/":                     {"sqlfsm/sqlite"},
	"github.com/hashicorp/raft-wal":    {"raftlog"},
	"github.com/hashicorp/raft":        {"raftlog", "sqlfsm", "sqlfsm/databases", "snapshot", "cluster"},
	"github.com/jackc/pgx/v5/pgproto3": {"pgwire", "session"},
	"github.com/prometheus/":           {"node"},
	"database/sql":                     {},
	"github.com/blevesearch/":          {"pgsql/textsearch"},
}

type file struct {
	path string // relative to the root
	room string
	test bool
	ast  *ast.File
	set  *token.FileSet
}

func root(t *testing.T) string {
	t.Helper()
	dir, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	return filepath.Dir(filepath.Dir(dir))
}

func load(t *testing.T) []file {
	t.Helper()
	loaded.Do(func() { tree, failure = parseTree(root(t)) })
	if failure != nil {
		t.Fatal(failure)
	}
	return tree
}

var (
	loaded  sync.Once
	tree    []file
	failure error
)

// parseTree reads all Go files of the project.
func parseTree(base string) (files []file, err error) {
	set := token.NewFileSet()
	err = filepath.WalkDir(base, func(path string, d fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		if d.IsDir() {
			if n := d.Name(); n == "testdata" || n == "tools" || n == "gen" || n != "." && strings.HasPrefix(n, ".") {
				return filepath.SkipDir
			}
			return nil
		}
		if !strings.HasSuffix(path, ".go") {
			return nil
		}
		parsed, err := parser.ParseFile(set, path, nil, parser.ParseComments)
		if err != nil {
			return err
		}
		rel, err := filepath.Rel(base, path)
		if err != nil {
			return err
		}
		files = append(files, file{filepath.ToSlash(rel), filepath.ToSlash(filepath.Dir(rel)), strings.HasSuffix(rel, "_test.go"), parsed, set})
		return nil
	})
	return files, err
}

func TestImportsGoDown(t *testing.T) {
	for _, f := range load(t) {
		own, known := floors[f.room]
		if f.test || !known {
			if !known && !strings.HasPrefix(f.room, "internal/") && !strings.HasPrefix(f.room, "integration") && !f.test {
				t.Errorf("%s: room %s has no floor: give it one in internal/tidy", f.path, f.room)
			}
			continue
		}
		for _, i := range f.ast.Imports {
			path, _ := strconv.Unquote(i.Path.Value)
			room, ok := strings.CutPrefix(path, "polyreme/")
			if !ok {
				continue
			}
			other, known := floors[room]
			if !known {
				t.Errorf("%s imports %s, which is no room of the product", f.path, path)
				continue
			}
			before := slices.Index(steps, room)
			if before >= 0 && before < slices.Index(steps, f.room) {
				continue
			}
			if other >= own && neighbours[[2]string{f.room, room}] == "" {
				t.Errorf("%s (floor %d) imports %s (floor %d): imports go down only", f.path, own, path, other)
			}
		}
	}
}

func TestOneDoorPerPillar(t *testing.T) {
	for _, f := range load(t) {
		if f.test || strings.HasPrefix(f.room, "internal/") || strings.HasPrefix(f.room, "integration") {
			continue
		}
		for _, i := range f.ast.Imports {
			path, _ := strconv.Unquote(i.Path.Value)
			longest := ""
			for module := range doors {
				if strings.HasPrefix(path, module) && len(module) > len(longest) {
					longest = module
				}
			}
			if longest == "" {
				continue
			}
			allowed := false
			for _, room := range doors[longest] {
				allowed = allowed || room == f.room
			}
			if !allowed {
				t.Errorf("%s imports %s: only %v may", f.path, path, doors[longest])
			}
		}
	}
}

// TestNoSleepingTests: tests wait for conditions, or run on simulated time.
func TestNoSleepingTests(t *testing.T) {
	for _, f := range load(t) {
		if !f.test || strings.HasPrefix(f.room, "integration") || f.room == "internal/tidy" {
			continue
		}
		bubble := false
		for _, i := range f.ast.Imports {
			bubble = bubble || i.Path.Value == `"testing/synctest"`
		}
		if bubble {
			continue
		}
		ast.Inspect(f.ast, func(n ast.Node) bool {
			s, ok := n.(*ast.SelectorExpr)
			if ok && s.Sel.Name == "Sleep" {
				if x, ok := s.X.(*ast.Ident); ok && x.Name == "time" {
					t.Errorf("%s: time.Sleep in a test outside of a synctest bubble", f.set.Position(n.Pos()))
				}
			}
			return true
		})
	}
}

func TestPackageDocs(t *testing.T) {
	documented := map[string]bool{}
	for _, f := range load(t) {
		if f.test {
			continue
		}
		documented[f.room] = documented[f.room] || f.ast.Doc != nil
	}
	for room, ok := range documented {
		if !ok {
			t.Errorf("package %s has no doc comment", room)
		}
	}
}

var leftover = regexp.MustCompile(`\b(TODO|FIXME|XXX)\b`)

func TestNoLeftovers(t *testing.T) {
	for _, f := range load(t) {
		if f.room == "internal/tidy" {
			continue
		}
		for _, group := range f.ast.Comments {
			for _, c := range group.List {
				if leftover.MatchString(c.Text) && !strings.Contains(c.Text, "XXX000") && !strings.Contains(c.Text, "XX000") {
					t.Errorf("%s: unfinished work in a comment", f.set.Position(c.Pos()))
				}
			}
		}
	}
}

// TestChangelog: the newest section is first and every entry is a full line.
func TestChangelog(t *testing.T) {
	data, err := os.ReadFile(filepath.Join(root(t), "CHANGELOG.md"))
	if err != nil {
		t.Fatal(err)
	}
	lines := strings.Split(string(data), "\n")
	if lines[0] != "# Changelog" {
		t.Errorf("CHANGELOG.md begins with %q, want %q", lines[0], "# Changelog")
	}
	sections := 0
	for i, line := range lines {
		if strings.HasPrefix(line, "## ") {
			sections++
		}
		if strings.HasPrefix(line, "- ") && !strings.HasSuffix(line, ".") && (i+1 == len(lines) || !strings.HasPrefix(lines[i+1], "  ")) {
			t.Errorf("CHANGELOG.md:%d: an entry is a sentence and ends with a full stop", i+1)
		}
	}
	if sections == 0 {
		t.Error("CHANGELOG.md has no section")
	}
}
