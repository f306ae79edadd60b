package plan

import (
	"iter"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"polyreme/internal/golden"
	"polyreme/pgsql/catalog"
)

// The catalog that the edits of DDL make must be the one that is loaded from their rows. The statements are those of TestDDL, on empty tables.
func TestEditsAreLoaded(t *testing.T) {
	golden.Cases(t, "testdata/ddl/*.txt", func(t *testing.T, cases iter.Seq[*golden.Case]) {
		s := newSession(t)
		next := s.cat
		for c := range cases {
			if strings.HasPrefix(c.Want(), "ERROR") {
				continue
			} else if st, err := s.plan(c.Question); err == nil && st.Kind != Schema {
				continue
			}
			if answer := s.exec(c.Question); strings.HasPrefix(answer, "ERROR") {
				c.Answer(answer)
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

func diffRelations(a, b *catalog.Catalog) string {
	return cmp.Diff(userRelations(a), userRelations(b), cmpopts.EquateEmpty())
}

func userRelations(c *catalog.Catalog) []*catalog.Relation {
	return slices.DeleteFunc(c.Relations(), func(r *catalog.Relation) bool { return r.System })
}
