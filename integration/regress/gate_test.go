package regress

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"slices"
	"strings"
	"testing"

	"polyreme/integration/harness"
	"polyreme/internal/golden"
)

// checkPins fails for each statement whose answer is neither PostgreSQL's nor pinned. With -rewrite it writes the pins.
func checkPins(t *testing.T, reference *oracle, r report) {
	for _, name := range slices.Sorted(maps.Keys(r)) {
		edition, err := reference.edition(name)
		if err != nil {
			t.Fatal(err)
		}
		for _, o := range r[name].outcomes {
			if o.class >= foreign {
				t.Errorf("%s: an internal error or no answer, which cannot be pinned: %s\n%s", name, clip(o.sql, 300), o.cause)
			}
		}
		path := fmt.Sprintf("testdata/pinned%s/%s.txt", harness.SuiteVersion, name)
		was, err := readPins(path)
		if errors.Is(err, fs.ErrNotExist) { // Another minor version of the suite may have another file.
			was, err = &pinFile{}, nil
		}
		if err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		now := r[name].pins(edition, was)
		if golden.Rewriting() {
			if err := now.write(path); err != nil {
				t.Fatal(err)
			}
			continue
		}
		if now.edition != was.edition {
			t.Logf("%s was written for another minor version of the suite or the server, so what is new in %s is not compared", path, name)
		}
		for _, change := range r[name].changes(was, now) {
			t.Errorf("%s: %s", name, change)
		}
	}
}

// pins returns what a file has reached. A statement that was pinned before keeps its text, so that PostgreSQL's OIDs and times
// in it make no noise in a diff.
func (t *tally) pins(e edition, was *pinFile) *pinFile {
	f, old := &pinFile{edition: e, equal: t.equal, different: t.count[different]}, byKey(was.pins)
	for _, o := range t.outcomes {
		if o.class == otherPlan || o.class >= foreign {
			continue
		}
		p := pin{key: o.key, mark: t.marks[o.key], class: classNames[o.class], sql: clip(o.sql, pinnedBytesMax), answer: t.answers[o.key]()}
		if before, is := old[p.key]; is && was.script == e.script {
			p.sql = before.sql
		}
		f.pins = append(f.pins, p)
	}
	f.known = t.knownMarks(byKey(f.pins))
	return f
}

// changes describes how a file differs from what was pinned.
func (t *tally) changes(was, now *pinFile) (list []string) {
	all, held, pins := now.edition == was.edition, t.heldKeys(was), was.pins
	if now.script != was.script {
		pins = t.movedPins(was, held)
	}
	if now.equal < was.equal {
		list = append(list, fmt.Sprintf("%d answers are PostgreSQL's and %d are different, but it was %d and %d", now.equal, now.different, was.equal, was.different))
	}
	old, differs := byKey(pins), byKey(now.pins)
	for _, o := range t.outcomes {
		_, isPinned := old[o.key]
		if p, is := differs[o.key]; is && !isPinned && (all || held[o.key]) {
			list = append(list, fmt.Sprintf("the answer is no longer PostgreSQL's: %s\n%s: %s\n%s\n%s", p.sql, p.class, o.cause, o.detail, p.answer))
		}
	}
	// A pin is compared with our answer alone. It holds also when PostgreSQL happens to agree.
	for _, p := range pins {
		answer, ran := t.answers[p.key]
		if !ran {
			list = append(list, "a pinned statement was not run: "+p.sql)
		} else if got := answer(); got != p.answer {
			what := "the pinned answer has changed"
			if _, is := differs[p.key]; !is {
				what = "the answer has become PostgreSQL's, which REWRITE=1 records"
			}
			list = append(list, fmt.Sprintf("%s: %s\nit was\n%sand is\n%s", what, p.sql, p.answer, got))
		}
	}
	return list
}

// checkPatterns fails for each pattern that no statement of the whole suite has needed.
func checkPatterns(t *testing.T, all *rules, r report) {
	used := map[*reason]bool{}
	for _, file := range r {
		maps.Copy(used, file.used)
	}
	for _, reason := range slices.Concat(all.plans, all.undefined, all.accepted) {
		if !used[reason] {
			t.Errorf("%s: no statement of the suite of %s needs the pattern %s", reason.place, harness.SuiteVersion, strings.TrimPrefix(reason.pattern.String(), patternFlags))
		}
	}
}
