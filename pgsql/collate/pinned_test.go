package collate

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"unicode"
	"unicode/utf8"

	"polyreme/internal/golden"
)

// TestPinnedOrders compares digests of keys and of changes of case with those of the format.
func TestPinnedOrders(t *testing.T) {
	var lines []string
	var buffer []byte
	digest := func(name string, texts []string, of func(dst, text []byte) []byte) {
		sum := sha256.New()
		for _, text := range texts {
			buffer = of(buffer[:0], []byte(text))
			sum.Write(buffer)
		}
		lines = append(lines, fmt.Sprintf("%s %.6x", name, sum.Sum(nil)))
	}
	var characters []string // in runs, so that marks meet letters
	for r := rune(1); r < 0x32400; r += 32 {
		var run []byte
		for i := range rune(32) {
			run = utf8.AppendRune(run, r+i)
		}
		characters = append(characters, string(run))
	}
	for _, tailoring := range slices.Sorted(maps.Keys(tailorings)) {
		texts := characters[:0x3400/32] // only these have weights of their own for Han
		if slices.Contains([]string{"und", "ja", "ko", "zh", "zhstroke"}, tailoring) {
			texts = characters
		}
		c := Named(settings{tailoring: tailoring, strength: variants, nondeterministic: true}.name())
		digest(c.Name(), texts, c.AppendKey)
	}
	for _, s := range samples(t) {
		c := mustICU(t, s.locale, true)
		digest(s.locale+" "+c.Name(), s.texts, c.AppendKey)
	}
	for _, casing := range []Casing{Turkish, Root, "az", "el", "lt", "nl", "tr", Swedish} {
		for _, to := range []Case{Lower, Upper, Title} {
			digest(fmt.Sprint("case ", casing, " ", to), characters[:0x2200/32], casing.Changer(to))
		}
	}
	if golden.File(t, "testdata/"+Version+".pinned", "Unicode "+unicode.Version+"\n"+strings.Join(lines, "\n")+"\n"); t.Failed() {
		t.Log("Indexes are in these orders. If a new Go or module has changed them, undo that. Other orders need another Version, beside this one.")
	}
}
