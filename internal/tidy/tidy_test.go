package tidy

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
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

// order lists the packages of the product from the bottom up: each imports only those before it.
var order = strings.Fields(`
	pgwire/pgerr memory pgsql/level pgsql/syscat pgsql/effect pgsql/parse/quote
	pgsql/auth/acl pgsql/auth/hba pgsql/auth/password
	pgsql/types/elementary pgsql/types/geometry pgsql/types/charset pgsql/collate pgsql/types pgsql/rowedit pgsql/exec/storage

	raftlog/durable raftlog/atrest raftlog sqlfsm/spill sqlfsm/sqlite snapshot cluster/trust

	archive/location pgsql/parse/ast pgsql/parse pgsql/settings
	pgsql/builtin/textsearch pgsql/builtin/inverted pgsql/builtin/nearest pgsql/builtin/xpath pgsql/builtin
	pgsql/extension pgsql/extension/scripts pgsql/extension/pgcrypto/crypt pgsql/extension/vector/kernel
	pgsql/extension/bloom pgsql/extension/btreegin pgsql/extension/btreegist pgsql/extension/citext pgsql/extension/cube
	pgsql/extension/earthdistance pgsql/extension/fuzzystrmatch pgsql/extension/hstore pgsql/extension/intarray pgsql/extension/isn
	pgsql/extension/ltree pgsql/extension/pgcrypto pgsql/extension/statstatements pgsql/extension/tablefunc pgsql/extension/trigram
	pgsql/extension/unaccent pgsql/extension/uuidossp pgsql/extension/vector
	pgsql/extension/moddatetime pgsql/extension/systemrows pgsql/extension/cron pgsql/extension/bundled
	pgsql/catalog pgsql/exec/expr pgsql/exec/rowstore pgsql/exec pgsql/descriptor

	logical/changes logical/plugins logical/publisher
	sqlfsm/treewriter sqlfsm/violation sqlfsm/advisory sqlfsm/xacts sqlfsm/stream sqlfsm/legacy sqlfsm/readers sqlfsm sqlfsm/databases locks archive/store archive

	pgsql/planner/distribution pgsql/tree pgsql/analyze/typeconv pgsql/analyze/lookup
	pgsql/deparse pgsql/analyze pgsql/planner/explain pgsql/planner
	pgsql/plpgsql pgsql/pure pgsql/ddl pgsql/ddl/admin pgsql/plan
	sqlfsm/replay archive/restore

	service/sequence service/statistics
	txn/writebuffer txn/tablewriter txn/plans txn/resultset txn/placeholder txn/deferred txn/local txn/changeset txn/recheck txn/catalogrows txn/rowlocks txn/bulk
	service/advisorylock service/notify service/oid service/xactid
	service/cumulative service/querystats service/backfill service/sweep service/diskspace
	txn

	cluster service/database service/archiver

	pgwire/copyfmt pgwire service/subscription service/jobs
	session/login/provider session/login session/modify session/largeobject session/tablefunc session/walsender session
	console node/hugepages node/toolchain node sqlitefile migrate cmd/polyreme
`)

// doors are the modules that only one room may import.
var doors = map[string][]string{
	"modernc.org/":                     {"sqlfsm/sqlite"},
	"github.com/hashicorp/raft-wal":    {"raftlog"},
	"github.com/hashicorp/raft":        {"raftlog", "sqlfsm", "sqlfsm/databases", "snapshot", "cluster"},
	"github.com/jackc/pgx/v5/pgproto3": {"pgwire", "service/jobs", "session", "console", "logical/publisher"},
	"github.com/minio/":                {"archive/store"},
	"github.com/go-ldap/":              {"session/login/provider"},
	"github.com/go-jose/":              {"session/login/provider"},
	"lukechampine.com/adiantum":        {"raftlog/atrest"},
	"filippo.io/age":                   {"archive"},
	"github.com/klauspost/":            {"archive"},
	"github.com/prometheus/":           {"node"},
	"database/sql":                     {},
	"github.com/blevesearch/":          {"pgsql/builtin/textsearch"},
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

// inProduct tells whether a file is compiled into the binary.
func (f *file) inProduct() bool {
	return !f.test && !strings.HasPrefix(f.room, "internal/") && !strings.HasPrefix(f.room, "integration")
}

func TestImportsGoDown(t *testing.T) {
	seen := map[string]bool{}
	for _, f := range load(t) {
		if !f.inProduct() {
			continue
		}
		seen[f.room] = true
		own := slices.Index(order, f.room)
		if own < 0 {
			t.Errorf("%s: package %s has no place in the order of imports: give it one in internal/tidy", f.path, f.room)
			continue
		}
		for _, other := range f.imports() {
			if !slices.Contains(order[:own], other) {
				t.Errorf("%s imports %s, which does not come before it in the order of imports", f.path, other)
			}
		}
	}
	for _, name := range order {
		if !seen[name] {
			t.Errorf("the order of imports has %s, which is no package", name)
		}
	}
}

func TestOneDoorPerPillar(t *testing.T) {
	for _, f := range load(t) {
		if !f.inProduct() {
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

// planning matches the packages between the parser and the executor.
var planning = regexp.MustCompile(`^pgsql/(plan|analyze|tree|planner|ddl|deparse)(/|$)`)

// TestPlannerHasItsParts: a struct of the planner has a part from another of the planner's packages as a
// named field, so that a reader sees whose method is called. Only the nodes of the typed tree, which are
// plain data, may be embedded.
func TestPlannerHasItsParts(t *testing.T) {
	for _, f := range load(t) {
		if !f.inProduct() || !planning.MatchString(f.room) {
			continue
		}
		parts := map[string]bool{}
		for _, other := range f.imports() {
			parts[filepath.Base(other)] = planning.MatchString(other) && other != "pgsql/tree"
		}
		for n := range ast.Preorder(f.ast) {
			s, ok := n.(*ast.StructType)
			if !ok {
				continue
			}
			for _, field := range s.Fields.List {
				name := strings.TrimPrefix(types.ExprString(field.Type), "*")
				if from, _, qualified := strings.Cut(name, "."); len(field.Names) == 0 && qualified && parts[from] {
					t.Errorf("%s: the struct embeds %s: give the field a name", f.set.Position(field.Pos()), name)
				}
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
