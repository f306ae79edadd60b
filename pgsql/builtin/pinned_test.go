package builtin

import (
	"crypto/sha256"
	"fmt"
	"hash"
	"maps"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"unicode"

	"golang.org/x/text/unicode/norm"

	"polyreme/internal/golden"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
	"polyreme/raftlog"
	"polyreme/sqlfsm/sqlite"
)

const pinnedAdvice = `What is listed above is part of the format: nodes must agree on it, and indexes, checks and generated columns hold its results.
  - If only one processor differs, or nothing was meant to change (a new Go, a new module), undo the cause.
  - If format %d is not released yet (integration/upgrade lists the releases), run this test with -rewrite.
  - Otherwise add a version in raftlog/version.go, then run it with -rewrite. What is new or different may be used only
    once that version is in force, and indexes that hold a changed result have to be built again by the upgrade.`

// TestPinnedToFormat compares what the meaning of log and file depends on with the record of the newest
// format: tables, libraries, and for each function a digest of its results and of the work that it charges.
// `make processors` runs it on other processors.
func TestPinnedToFormat(t *testing.T) {
	lines := append(pinnedTables(t), pinnedFunctions(t)...)
	file := fmt.Sprintf("testdata/format%d.pinned", raftlog.Newest)
	if golden.Rewriting() {
		golden.File(t, file, strings.Join(lines, "\n")+"\n")
		return
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatalf("%v: write it with -rewrite", err)
	}
	if golden.Compare(t, file, string(text), strings.Join(lines, "\n")+"\n"); t.Failed() {
		t.Logf(pinnedAdvice, raftlog.Newest)
	}
}

// pinnedTables describes the data and the libraries that results depend on.
func pinnedTables(t *testing.T) []string {
	read := func(pattern string) (all []byte) {
		files, _ := filepath.Glob(pattern)
		if len(files) == 0 {
			t.Fatalf("no files %s", pattern)
		}
		for _, file := range files {
			data, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			all = append(all, data...)
		}
		return all
	}
	letters := sha256.New()
	for r := range unicode.MaxRune {
		if r%64 == 0 || unicode.SimpleFold(r) != r { // the version stands for the others
			fmt.Fprintln(letters, unicode.ToLower(r), unicode.ToUpper(r), unicode.IsLetter(r))
		}
	}
	return []string{
		"SQLite " + sqlite.Version(),
		fmt.Sprintf("Unicode %s %.6x, normalization %s", unicode.Version, letters.Sum(nil), norm.Version),
		fmt.Sprintf("time zones %.6x", sha256.Sum256(read("../types/zoneinfo.zip"))),
		fmt.Sprintf("stop words %.6x", sha256.Sum256(read("textsearch/stopwords/*.stop"))),
		fmt.Sprintf("sample dictionaries %.6x", sha256.Sum256(read("textsearch/samples/*_sample*"))),
		fmt.Sprintf("hyphens of product numbers %.6x", sha256.Sum256(read("../extension/isn/hyphens.txt"))),
		"stemmers " + string(regexp.MustCompile(`snowballstem \S+`).Find(read("../../go.mod"))),
	}
}

// pinnedFunctions has a line for each function, and one for the names that SQLite knows.
func pinnedFunctions(t *testing.T) (lines []string) {
	conn, env := openTest(t)
	p := &pinner{t: t, conn: conn, env: env, samples: map[types.OID][]types.Value{}, digests: map[string]hash.Hash{}}
	text, err := os.ReadFile("testdata/arguments.list")
	if err != nil {
		t.Fatal(err)
	}
	p.literals = strings.Split(strings.TrimSuffix(string(text), "\n"), "\n")[1:]
	for f := range AllFunctions {
		if f.Implemented() && !f.BySession && f.Kind == 'f' {
			p.function(f)
		}
	}
	for _, list := range []string{"SELECT name FROM pragma_function_list ORDER BY name", "SELECT name FROM pragma_collation_list ORDER BY name"} {
		stmt, err := conn.Prepare(list)
		if err != nil {
			t.Fatal(err)
		}
		for more, _ := stmt.Step(); more; more, _ = stmt.Step() {
			fmt.Fprintln(p.digest("(all that SQLite knows)"), string(stmt.ColumnBytes(0)))
		}
		stmt.Release()
	}
	for _, name := range slices.Sorted(maps.Keys(p.digests)) {
		lines = append(lines, fmt.Sprintf("%s %.4x", name, p.digests[name].Sum(nil)))
	}
	return lines
}

// A pinner calls functions with samples of their arguments.
type pinner struct {
	t        *testing.T
	conn     *sqlite.Conn
	env      *Env
	literals []string
	samples  map[types.OID][]types.Value
	digests  map[string]hash.Hash // by the name of the function
}

func (p *pinner) digest(name string) hash.Hash {
	if p.digests[name] == nil {
		p.digests[name] = sha256.New()
	}
	return p.digests[name]
}

// pinnedVectors are samples for the types of the extension vector. The longer ones fill the lanes of its loops.
var pinnedVectors = []string{
	"[0,0,0]", "[1,-2.5,0.1]", "[3e-3,60000,-7.7]", "[" + strings.Repeat("0.1,-2.3,4.5e-2,", 12) + "1]", "[" + strings.Repeat("7.1,0.37,", 18) + "-9]",
	"{}/3", "{1:1.5,3:-0.2}/3", "{2:1e-3,3:7.7}/3",
}

// values returns the literals that are of a type. Floats get others, too, which have all their bits.
func (p *pinner) values(oid types.OID) []types.Value {
	if all, known := p.samples[oid]; known {
		return all
	}
	var all []types.Value
	for _, literal := range p.literals {
		if v, err := types.ParseText(oid, -1, []byte(literal), nil); err == nil {
			all = append(all, v.Clone())
		}
	}
	for _, literal := range pinnedVectors {
		if v, err := types.ParseText(oid, -1, []byte(literal), nil); err == nil && strings.Contains(typeName(oid), "vec") && types.OfExtension(oid) {
			all = append(all, v.Clone())
		}
	}
	if oid == types.Float8OID {
		random := rand.NewPCG(1, 1)
		for i := range 40 {
			all = append(all, types.FloatValue(math.Ldexp(float64(int64(random.Uint64())), i%8-66)))
		}
	}
	if all == nil {
		all = []types.Value{{}}
	}
	p.samples[oid] = all
	return all
}

// function calls a function with each sample of each argument, the others being drawn by lot.
func (p *pinner) function(f *Function) {
	args, sqls := make([]types.OID, len(f.Args)), make([]string, len(f.Args))
	calls := 1
	for i, a := range f.Args {
		args[i], sqls[i] = pinnedType(a), "?"+strconv.Itoa(i+1)
		calls = max(calls, len(p.values(args[i]))*min(len(f.Args), 2))
	}
	sql := "SELECT " + Expand(f.SQL, sqls, args, pinnedType(f.Result))
	if f.ReturnsSet {
		sql = "SELECT * FROM " + strings.TrimPrefix(sql, "SELECT ") + " LIMIT 20"
	}
	stmt, err := p.conn.Prepare(sql)
	if err != nil {
		p.t.Fatalf("%s: %s: %v", f.Signature(), sql, err)
	}
	defer stmt.Close()
	digest, lot := p.digest(f.Name), rand.NewPCG(2, 2)
	fmt.Fprintln(digest, sql)
	for call := range calls {
		for i, oid := range args[:min(len(args), stmt.ParameterCount())] {
			all := p.values(oid)
			n := call / len(args)
			if i != call%len(args) {
				n = int(lot.Uint64() >> 40)
			}
			if err := stmt.Bind(i+1, all[n%len(all)]); err != nil {
				p.t.Fatal(err)
			}
		}
		p.call(stmt, digest)
	}
}

// call adds the result of a statement to a digest, or its error, and what it has charged.
func (p *pinner) call(stmt *sqlite.Stmt, digest hash.Hash) {
	defer stmt.Reset()
	p.env.Begin(820454400000000, [16]byte{1})
	p.conn.LimitWork(1 << 20)
	more, err := stmt.Step()
	for ; more; more, err = stmt.Step() {
		for i := range stmt.ColumnCount() {
			digest.Write(raftlog.AppendValue(nil, stmt.Column(i)))
		}
	}
	fmt.Fprintln(digest, pgerr.Code(err), p.conn.WorkLeft())
}

// pinnedType replaces a pseudo-type or a domain.
func pinnedType(oid types.OID) types.OID {
	if typeName(oid) == "earth" {
		return FunctionsOf("cube")[0].Result // of cube_in
	} else if chosen := withElem(oid, types.NumericOID); chosen != oid {
		return chosen
	}
	return concrete(oid)
}
