package regress

import (
	"crypto/sha256"
	"encoding/base64"
	"fmt"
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
		if r.Volatile == nil {
			text = fmt.Appendln(text, r.Rows)
		}
	}
	return shortDigest(longNumbers.ReplaceAll(text, nil))
}

func shortDigest(text []byte) string {
	sum := sha256.Sum256(text)
	return base64.RawURLEncoding.EncodeToString(sum[:])[:5]
}

// pinMark is the mark of a statement that has a pin. It includes the key, which a new statement of the same shape may have taken.
func (t *tally) pinMark(key string) string { return shortDigest([]byte(key + t.marks[key])) }

// knownMarks returns pinFile.known.
func (t *tally) knownMarks(pins []pin) (list []string) {
	differs := map[string]bool{}
	for _, p := range pins {
		differs[t.marks[p.key]] = true
		list = append(list, t.pinMark(p.key))
	}
	for _, mark := range t.marks {
		if !differs[mark] {
			list = append(list, mark)
		}
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// heldKeys returns the keys of the statements that are held to the pins of another minor version. A new statement that is answered otherwise
// here may leave other objects behind, so the differences that follow from earlier ones are left out after it.
func (t *tally) heldKeys(was *pinFile) map[string]bool {
	held, pins := map[string]bool{}, was.byKey()
	for key, mark := range t.marks {
		if _, isPinned := pins[key]; isPinned {
			mark = t.pinMark(key)
		}
		_, held[key] = slices.BinarySearch(was.known, mark)
	}
	astray := false
	for _, o := range t.outcomes {
		astray = astray || !held[o.key]
		if astray && (o.class == errorFollows || o.class == answerFollows) {
			held[o.key] = false
		}
	}
	return held
}
