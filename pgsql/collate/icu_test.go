package collate

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"

	"polyreme/internal/golden"
)

// sample is a locale, and texts to be sorted by it.
type sample struct {
	locale string
	texts  []string
}

// optionSamples are locales with options, each with the pieces of its texts.
var optionSamples = [][2]string{
	{"und", "a b e é è ê ß s œ o ø - _ . , ' ! ( + $ 0 1 9 ½ α я ก あ 中 😀 \u0301 \u00ad"},
	{"und-u-ks-level1", "a á ä b ß s œ o e - 1"},
	{"und-u-ks-level2", "a á ä b ß s σ ς e é e\u0301 - 1"},
	{"und-u-ks-identic", "a á a\u0301 b \u0001 \u0002"},
	{"und-u-ks-level1-kc-true", "a á b ß s ç c"},
	{"und-u-ks-level2-kc", "a á b c"},
	{"und-u-kf-upper", "a á b c -"},
	{"da-u-kf-lower", "a b z"},
	{"und-u-kb", "c o ô t e é"},
	{"und-u-kn", "a b 0 1 2 9 10 007 . -"},
	{"und-u-ka-shifted", "a b é - _ . , + 1"},
	{"und-u-ka-shifted-ks-level4", "a b é - _ . , + 1"},
	{"und-u-kr-grek-latn", "a b α β я 1 -"},
	{"und-u-kr-latn-digit", "a b α 1 2 - $"},
	{"de-u-co-phonebk", "a ä e o ö u ü f s ß"},
	{"de@collation=phonebook;colNumeric=yes;colStrength=secondary", "a ä e 1 2 10"},
	{"ru-u-kn", "а я ё е й и a 2 10"},
	{"hu", "c s z d g y n l"},
}

// samples draws texts for each language of testdata/alphabets.txt, which has the letters that ICU lists for it, and for optionSamples.
func samples(t testing.TB) (all []sample) {
	text, err := os.ReadFile("testdata/alphabets.txt")
	if err != nil {
		t.Fatal(err)
	}
	alphabets := slices.Clone(optionSamples)
	for line := range strings.Lines(string(text)) {
		locale, letters, _ := strings.Cut(line, "\t")
		alphabets = append(alphabets, [2]string{locale, letters + " a z α я 1 -"})
	}
	for _, a := range alphabets {
		pieces, lot := append(strings.Fields(a[1]), " "), rand.NewPCG(1, 2)
		texts := slices.Clone(pieces)
		for range 300 {
			word := ""
			for range 1 + lot.Uint64()%4 {
				word += pieces[lot.Uint64()%uint64(len(pieces))]
			}
			first := len(string([]rune(word)[0]))
			texts = append(texts, word, [...]string{strings.ToUpper(word), strings.ToUpper(word[:first]) + word[first:], word + word[:first]}[lot.Uint64()%3])
		}
		all = append(all, sample{a[0], texts})
	}
	return all
}

func mustICU(t testing.TB, name string, deterministic bool) *Collation {
	l, err := ICU(name, deterministic)
	if err != nil {
		t.Fatalf("%s: %v", name, err)
	}
	return l.Collation()
}

// revised are the languages whose order has changed between the library's edition of the tables (CLDR 23) and that of
// ICU 72, and for how many neighbours of their samples. docs/collations.md names them.
var revised = map[string]int{
	"ar": 23, "as": 1, "bn": 2, "et": 1, "fa": 1, "fa-AF": 1, "fo": 1, "gu": 2, "ka": 167, "kn": 3, "kok": 2, "ml": 1, "mr": 1,
	"or": 3, "pa": 3, "ps": 6, "si": 2, "ta": 1, "te": 1, "th": 1, "zh": 4,
}

// TestOrdersAreICUs has PostgreSQL sort the samples, and compares each text with the next.
func TestOrdersAreICUs(t *testing.T) {
	ctx := context.Background()
	conn, err := pgx.Connect(ctx, golden.NeedsOracle(t))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(ctx)
	for i, s := range samples(t) {
		if _, err := conn.Exec(ctx, fmt.Sprintf("CREATE COLLATION pg_temp.c%d (provider = icu, deterministic = false, locale = '%s')", i, s.locale)); err != nil {
			t.Fatal(err)
		}
		var sorted []string
		var ranks []int
		sql := fmt.Sprintf("SELECT array_agg(x ORDER BY n), array_agg(n ORDER BY n) FROM (SELECT x, rank() OVER (ORDER BY x COLLATE pg_temp.c%d) n FROM unnest($1::text[]) x) s", i)
		if err := conn.QueryRow(ctx, sql, s.texts).Scan(&sorted, &ranks); err != nil {
			t.Fatal(err)
		}
		c := mustICU(t, s.locale, false)
		var wrong []string
		for n := 1; n < len(sorted); n++ {
			if want := cmp.Compare(ranks[n-1], ranks[n]); c.Compare([]byte(sorted[n-1]), []byte(sorted[n])) != want {
				wrong = append(wrong, fmt.Sprintf("%q %c %q", sorted[n-1], "<="[want+1], sorted[n]))
			}
		}
		if len(wrong) != revised[s.locale] {
			t.Errorf("%s: ICU has %d of %d neighbours otherwise: %s", s.locale, len(wrong), len(sorted), strings.Join(wrong[:min(len(wrong), 4)], ", "))
		}
	}
}

// TestTitlesAreICUs has PostgreSQL capitalize texts of all that may begin, join or end a word.
func TestTitlesAreICUs(t *testing.T) {
	conn, err := pgx.Connect(t.Context(), golden.NeedsOracle(t))
	if err != nil {
		t.Fatal(err)
	}
	defer conn.Close(context.Background())
	pieces := strings.Split("a|B|a|B|i|J|I|ß|ǆ|é|Σ|ΑΣ|я|ª|ʰ|ⅰ|ⓐ|1|4|²|א|ก|日|あ|ア|가|:|.|,|;|'|’|·|@|_|-|$|😀| |\u0301|\u00ad|\u200b", "|")
	lot := rand.NewPCG(1, 2)
	for _, language := range []string{"en", "sv", "fi", "nl", "tr", "el", "lt"} {
		texts := make([]string, 3000)
		for i := range texts {
			for range 2 + lot.Uint64()%5 {
				texts[i] += pieces[lot.Uint64()%uint64(len(pieces))]
			}
		}
		var titles, wrong []string
		sql := `SELECT ARRAY(SELECT initcap(x COLLATE "` + language + `-x-icu") FROM unnest($1::text[]) x)`
		if err := conn.QueryRow(t.Context(), sql, texts).Scan(&titles); err != nil {
			t.Fatal(err)
		}
		title := icuCasing(language).Changer(Title)
		for i, text := range texts {
			if got := string(title(nil, []byte(text))); got != titles[i] {
				wrong = append(wrong, fmt.Sprintf("%q is %q, want %q", text, got, titles[i]))
			}
		}
		if wrong != nil {
			t.Errorf("%s: %d differ: %s", language, len(wrong), strings.Join(wrong[:min(len(wrong), 10)], "; "))
		}
	}
}

// TestWaysAgree: Compare, keys and abbreviations give one order, and the tables of simple characters the library's weights.
func TestWaysAgree(t *testing.T) {
	for _, s := range samples(t) {
		c := mustICU(t, s.locale, true)
		w := newWeigher(c)
		slices.SortFunc(s.texts, func(a, b string) int { return bytes.Compare(c.AppendKey(nil, []byte(a)), c.AppendKey(nil, []byte(b))) })
		for i, text := range s.texts {
			a := []byte(text)
			for _, step := range []int{1, 7, 100} {
				b := []byte(s.texts[min(i+step, len(s.texts)-1)])
				if want := bytes.Compare(c.AppendKey(nil, a), c.AppendKey(nil, b)); c.Compare(a, b) != want || c.Compare(b, a) != -want {
					t.Fatalf("%s: %q and %q compare otherwise than their keys", s.locale, a, b)
				}
				if bytes.Compare(c.AppendAbbreviation(nil, a), c.AppendAbbreviation(nil, b)) > 0 {
					t.Fatalf("%s: the abbreviation of %q is after that of %q", s.locale, a, b)
				}
			}
			var own weights
			w.reset()
			if w.library.weigh(&own, a); w.addSimple(a) && fmt.Sprint(own) != fmt.Sprint(w.weights) {
				t.Fatalf("%s: %q has the weights %v, and by the table %v", s.locale, a, own, w.weights)
			}
		}
	}
}
