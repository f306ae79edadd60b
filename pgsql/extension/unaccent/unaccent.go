package unaccent

import (
	_ "embed" // the rules
	"strings"
	"sync"
	"unicode/utf8"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/syscat"
	"polyreme/pgsql/types"
)

// register implements the extension unaccent.
func register(r builtin.Registry) {
	r.Scalar("unaccent(text)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		return e.Text(appendUnaccented(e.Buffer(), a[0].Bytes)), e.Meter().Charge(work * len(a[0].Bytes))
	})
	r.Scalar("unaccent(regdictionary,text)", func(e *builtin.Env, a []types.Value) (types.Value, error) {
		d, err := e.TextDictionary(a[0])
		if err != nil {
			return types.Value{}, err
		}
		forms, found, err := d.Forms(a[1].Bytes, e.Meter())
		lexeme := a[1].Bytes
		if found && len(forms) > 0 {
			lexeme = forms[0].Text
		}
		return e.Text(append(e.Buffer(), lexeme...)), err
	})
}

// ruleLines has a line for each character that is replaced. PostgreSQL writes it (TestUnaccent in pgsql/syscat).
//
//go:embed rules.txt
var ruleLines string

// rules has what is put in the place of characters.
var rules = sync.OnceValue(func() map[rune]string {
	all := map[rune]string{}
	for line := range strings.Lines(ruleLines) {
		from, to, _ := strings.Cut(strings.TrimSuffix(line, "\n"), "\t")
		c, _ := utf8.DecodeRuneInString(from)
		all[c] = syscat.Unescape(to)
	}
	return all
})

// work is that of looking up a character.
const work = 20

func appendUnaccented(b, text []byte) []byte {
	rules := rules()
	for _, c := range string(text) {
		if to, changes := rules[c]; changes {
			b = append(b, to...)
		} else {
			b = append(b, string(c)...)
		}
	}
	return b
}
