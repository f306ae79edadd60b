package regress

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
	"maps"
	"regexp"
	"slices"
)

// Another minor version of PostgreSQL
//
// A machine may have another minor version of the suite or of the server. So a file may have statements that the pins know nothing of,
// and the server may answer some of the old ones otherwise. Neither is a change of Polyreme's. To tell these from one that is, the pins
// keep a mark of each statement together with PostgreSQL's answer. A statement whose mark is known is held to its answer as before.

// longNumbers may be OIDs, which differ between two recordings.
var longNumbers = regexp.MustCompile(`\d{5,}`)

// markOf returns the mark of a statement with PostgreSQL's answer.
func markOf(sql string, a Answer) string {
	text := fmt.Appendln(nil, sql, a.Notices, a.Code, a.Message)
	for _, r := range a.Results {
		text = fmt.Appendln(text, r.Names, r.Tag)
		if r.Volatile == nil && len(r.Names) > 0 { // A recording from the cache has nil for an empty list.
			text = fmt.Appendln(text, r.Rows)
		}
	}
	sum := sha256.Sum256([]byte(longNumbers.ReplaceAllString(steady(string(text)), "")))
	return base64.RawURLEncoding.EncodeToString(sum[:])[:5]
}

// knownMarks returns pinFile.known.
func (t *tally) knownMarks(pins map[string]pin) (list []string) {
	for key, mark := range t.marks {
		if _, isPinned := pins[key]; !isPinned {
			list = append(list, mark)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// heldKeys returns the keys of the statements that are held to the pins of another minor version. A new statement that is answered otherwise
// here may leave other objects behind, so the differences that follow from earlier ones are left out after it.
func (t *tally) heldKeys(was *pinFile) map[string]bool {
	held := map[string]bool{}
	for key, mark := range t.marks {
		_, known := slices.BinarySearch(was.known, mark)
		held[key] = known || slices.ContainsFunc(was.pins, func(p pin) bool { return p.mark == mark })
	}
	astray := false
	for _, o := range t.outcomes {
		astray = astray || !held[o.key] && o.class != otherPlan
		if astray && (o.class == errorFollows || o.class == answerFollows) {
			held[o.key] = false
		}
	}
	return held
}

// movedPins returns the pins of another script under the keys that their statements have now, which a new statement of the same shape shifts.
// It leaves out the pins of statements that are gone. Of several statements with one mark, each that still gives a pinned answer gets that pin.
func (t *tally) movedPins(was *pinFile, held map[string]bool) (moved []pin) {
	byMark := map[string][]string{}
	for _, key := range slices.Sorted(maps.Keys(t.marks)) {
		byMark[t.marks[key]] = append(byMark[t.marks[key]], key)
	}
	for _, p := range was.pins {
		keys := slices.DeleteFunc(slices.Clone(byMark[p.mark]), func(key string) bool { return held[key] && t.answers[key]() != p.answer })
		if len(keys) == 0 {
			keys = byMark[p.mark]
		}
		for _, key := range keys {
			if p.key = key; held[key] {
				moved = append(moved, p)
			}
		}
	}
	return moved
}
