package textsearch

import (
	"slices"

	"polyreme/pgsql/types"
)

// Form is a normal form of a word. Most dictionaries give one for a word, and none for a stop word.
type Form struct {
	Text     []byte
	Variant  int  // a query asks for all forms of any one variant
	Prefix   bool // a query asks for all lexemes that begin with it
	Advances bool // it has the place after the form before it
}

// Forms returns the normal forms of a word, and whether the dictionary knows it.
func (d *Dictionary) Forms(word []byte, m *types.Meter) (forms []Form, found bool, err error) {
	return (&normalizer{meter: m}).ask(d, word)
}

// known are normal forms that were found before. It may be nil.
type known map[knownWord][]byte

type knownWord struct {
	to   *Dictionary
	word string
}

func (k known) lexeme(d *Dictionary, word []byte, m *types.Meter) ([]byte, error) {
	if d.stem == nil || k == nil {
		return d.Lexeme(word, m)
	}
	if lexeme, ok := k[knownWord{d, string(word)}]; ok {
		return lexeme, m.Charge(wordWork)
	}
	lexeme, err := d.Lexeme(word, m)
	k[knownWord{d, string(word)}] = lexeme
	return lexeme, err
}

// normalizer asks the dictionaries of a configuration about the tokens of a text.
type normalizer struct {
	config *Config
	known  known
	meter  *types.Meter
	one    [1]Form // spares most words an allocation
}

// read calls each with all tokens of a text that are not too long, and with whether a dictionary knows them. The forms are valid
// during the call. All tokens of a phrase get its forms, but only the last counts as known.
func (n *normalizer) read(text []byte, each func(t Token, forms []Form, found bool) error) error {
	var kept []Token // a thesaurus has to look ahead
	err := Tokens(text, n.meter, func(t Token) error {
		if len(t.Text) > types.LexemeBytesMax {
			return nil
		} else if n.config.hasPhrases {
			kept = append(kept, t)
			return n.meter.Extend(len(kept)*sortedBytes, sortedBytes)
		}
		forms, _, found, err := n.normalize(t, nil)
		if err != nil {
			return err
		}
		return each(t, forms, found)
	})
	for err == nil && len(kept) > 0 {
		forms, taken, found, failed := n.normalize(kept[0], kept[1:])
		for err = failed; err == nil && taken > 0; taken, kept = taken-1, kept[1:] {
			err = each(kept[0], forms, false)
		}
		if err == nil {
			err, kept = each(kept[0], forms, found), kept[1:]
		}
	}
	return err
}

// normalize returns the forms that the first dictionary gives which knows a token. A phrase takes some of the tokens that follow.
func (n *normalizer) normalize(t Token, following []Token) (forms []Form, taken int, found bool, err error) {
	word := t.Text
	for _, d := range n.config.by[t.Kind] {
		if phrases, ok := d.file.(*thesaurus); ok {
			forms, taken, err = n.phrase(d, phrases, word, following)
			found = forms != nil
		} else {
			forms, found, err = n.ask(d, word)
		}
		if found && d.filter != nil {
			word = forms[0].Text
		} else if found || err != nil {
			return forms, taken, found, err
		}
	}
	return nil, 0, false, nil
}

// ask returns what one dictionary says of a word.
func (n *normalizer) ask(d *Dictionary, word []byte) (forms []Form, found bool, err error) {
	if d.file == nil {
		lexeme, err := n.known.lexeme(d, word, n.meter)
		if err != nil || lexeme == nil {
			return nil, err == nil, err
		}
		n.one[0] = Form{Text: lexeme}
		return n.one[:], d.Knows(word, lexeme), nil
	}
	if err := n.meter.Charge(wordWork + stemWork + stemByteWork*len(word)); err != nil {
		return nil, false, err
	}
	forms, err = d.file.forms(word, n.meter)
	if found = forms != nil; d.stops != nil {
		forms = slices.DeleteFunc(forms, func(f Form) bool { return d.stops[string(f.Text)] })
	}
	return forms, found, err
}

// phrase asks a thesaurus. A phrase goes on over the tokens that no dictionary is asked about.
// If it could go on into a token that only other dictionaries are asked about, PostgreSQL finds not even a shorter one.
func (n *normalizer) phrase(d *Dictionary, phrases *thesaurus, word []byte, following []Token) (forms []Form, taken int, err error) {
	ends := []int{0} // how many tokens are taken with each word
	broken := false
	next := func() []byte {
		for at := ends[len(ends)-1]; at < len(following) && !broken; at++ {
			asked := n.config.by[following[at].Kind]
			if slices.Contains(asked, d) {
				ends = append(ends, at+1)
				return following[at].Text
			}
			broken = asked != nil
		}
		return nil
	}
	forms, more, err := phrases.longest(word, next, n.meter)
	if broken {
		return nil, 0, err
	}
	return forms, ends[more], err
}
