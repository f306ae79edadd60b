package plan

import (
	"fmt"
	"iter"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"polyreme/internal/golden"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
)

// TestDDL runs the files of testdata/ddl, which change and describe the schema,
// as TestExec does its own. After each file the catalog that the edits made
// must be the one that the file loads.
func TestDDL(t *testing.T) {
	golden.Cases(t, "testdata/ddl/*.txt", func(t *testing.T, cases iter.Seq[*golden.Case]) {
		s := newSession(t)
		s.env.Sequences = &fileSequences{sequences: s.env.Sequences.(*sequences)}
		s.env.Session = owner{}
		s.env.Catalog = &catalog.Functions{Current: func() *catalog.Catalog { return s.cat }, Path: func() []string { return []string{"public"} }, Expr: PrintExpr, Query: PrintQuery}
		answer, next := oracleOr(t, s.exec), s.cat
		for c := range cases {
			if !c.Answer(answer(c.Question)) {
				t.Log(s.opsText(c.Question))
			}
			next = s.next(next)
			if diff := diffRelations(s.cat, next); diff != "" {
				t.Errorf("%s\nwhat has changed in the file differs from the catalog (-edited +loaded):\n%s", c.Question, diff)
			}
		}
		loaded, err := catalog.Load(s.query)
		if err != nil {
			t.Fatal(err)
		}
		if diff := diffRelations(s.cat, loaded); diff != "" {
			t.Errorf("the file differs from the catalog (-edited +loaded):\n%s", diff)
		}
	})
}

// next returns the catalog in the file, where base is what was there before.
func (s *session) next(base *catalog.Catalog) *catalog.Catalog {
	next, err := base.Next(s.query)
	if err != nil {
		s.t.Fatal(err)
	}
	return next
}

// owner is a session of the bootstrap user.
type owner struct{ builtin.Session }

func (owner) CurrentUser() string { return "postgres" }

func (owner) Setting(name string) (string, bool) { return "10", name == settings.CurrentOID }

func (owner) SearchPath() []string { return []string{"public"} }

// fileSequences keeps the sequences in the file, as the state machine does: a
// statement may create the sequence that it draws from.
type fileSequences struct {
	*sequences
}

func (q *fileSequences) NextValue(oid uint32) (int64, error) {
	var v []int64
	sql := fmt.Sprintf("SELECT last_value, is_called, seqincrement, seqmin, seqmax FROM polyreme_sequence JOIN pg_sequence ON seqrelid = oid WHERE oid = %d", oid)
	if err := q.s.query(sql, nil, func(row []types.Value) error {
		for _, value := range row {
			v = append(v, value.Int64())
		}
		return nil
	}); err != nil {
		return 0, err
	}
	n := v[0]
	if v[1] != 0 {
		if n += v[2]; n > v[4] {
			n = v[3]
		}
	}
	return n, q.SetValue(oid, n, true)
}

func (q *fileSequences) SetValue(oid uint32, value int64, called bool) error {
	return q.s.query(fmt.Sprintf("UPDATE polyreme_sequence SET last_value = %d, is_called = %t WHERE oid = %d", value, called, oid), nil, nil)
}

func diffRelations(a, b *catalog.Catalog) string {
	return cmp.Diff(userRelations(a), userRelations(b), cmpopts.EquateEmpty())
}

func userRelations(c *catalog.Catalog) []*catalog.Relation {
	return slices.DeleteFunc(c.Relations(), func(r *catalog.Relation) bool { return r.System })
}

// opsText is the SQLite text of a statement, for a failed case.
func (s *session) opsText(sql string) string {
	st, err := s.plan(sql)
	if err != nil {
		return ""
	}
	text := st.SQL + "\n"
	for _, op := range st.Ops {
		if op.Params == nil {
			text += op.SQL + "\n"
		}
	}
	return text
}
