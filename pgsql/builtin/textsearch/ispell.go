package textsearch

import (
	"maps"
	"slices"
	"strings"

	"polyreme/pgsql/types"
)

// ispell is a dictionary of that template: a list of stems, and the affixes that make words of them.
type ispell struct {
	*affixFile
	stems  map[string]stem
	sorted []string // the keys of stems
	joints []affix  // the affixes that may stand between the parts of a compound word
}

type stem struct {
	flags  []string
	traits traits
}

// ispellBytesMax is the length above which a word is not looked up.
const ispellBytesMax = 256

// readIspell reads a list whose lines have a stem, and after a slash its flags.
func readIspell(lines []string, affixes *affixFile) (*ispell, error) {
	sets := map[string][]string{}
	for _, line := range lines {
		if fields := strings.Fields(line); len(fields) > 0 {
			word, set, _ := strings.Cut(fields[0], "/")
			if _, err := affixes.unaliased(set); err != nil {
				return nil, err
			}
			word = strings.ToLower(word)
			sets[word] = append(sets[word], set)
		}
	}
	d := &ispell{affixFile: affixes, stems: map[string]stem{}, sorted: slices.Sorted(maps.Keys(sets))}
	used := map[string]bool{}
	for _, word := range d.sorted {
		s, err := d.readStem(sets[word])
		if err != nil {
			return nil, err
		}
		d.stems[word] = s
		for _, flag := range s.flags {
			used[flag] = true
		}
	}
	for _, a := range d.affixes {
		if a.traits&inCompound != 0 && a.append != "" && used[a.flag] {
			d.joints = append(d.joints, a)
		}
	}
	return d, nil
}

// readStem merges the sets of flags of all lines that have one stem.
func (d *ispell) readStem(sets []string) (s stem, err error) {
	standsAlone := false
	for _, set := range sets {
		flags, err := d.flags(set)
		if err != nil {
			return s, err
		}
		s.flags, standsAlone = append(s.flags, flags...), standsAlone || d.traitsOf(flags)&onlyInCompound == 0
	}
	if s.traits = d.traitsOf(s.flags); s.traits&onlyInCompound != 0 && s.traits&inCompound == 0 {
		s.traits |= inCompound
	}
	if standsAlone {
		s.traits &^= onlyInCompound
	}
	return s, nil
}

// forms gives each stem of a word as a variant of its own, and then each way to read it as a compound word.
func (d *ispell) forms(text []byte, m *types.Meter) (forms []Form, err error) {
	if len(text) > ispellBytesMax {
		return nil, nil
	}
	word, variant := string(lower(text)), 0
	add := func(parts ...string) {
		variant++
		for _, part := range parts {
			forms = append(forms, Form{Text: []byte(part), Variant: variant})
		}
	}
	for _, stem := range d.stemsOf(word, 0) {
		add(stem)
	}
	if len(d.flagTraits) == 0 {
		return forms, nil
	}
	c := compound{ispell: d, word: word, meter: m}
	for _, parts := range c.split(nil, 0, 0) {
		if last := len(parts) - 1; last > 0 {
			for _, stem := range d.stemsOf(parts[last], endsCompound) {
				add(append(parts[:last:last], stem)...)
			}
		}
	}
	return forms, c.err
}

// has tells whether a stem is in the list, may be at a place of a compound word, and has a flag unless that is "".
func (d *ispell) has(word, flag string, place traits) bool {
	s, ok := d.stems[word]
	if place == 0 {
		ok = ok && s.traits&onlyInCompound == 0
	} else {
		ok = s.traits&place != 0
	}
	return ok && (flag == "" || slices.Contains(s.flags, flag))
}

// stemsOf returns the stems of a word at a place: itself, those with a prefix, and those with a suffix and maybe a prefix.
func (d *ispell) stemsOf(word string, place traits) (stems []string) {
	try := func(stem, flag string) {
		if d.has(stem, flag, place) {
			stems = append(stems, stem)
		}
	}
	try(word, "")
	for _, prefix := range d.affixes {
		if stem, ok := prefix.stemOf(word, place); ok && !prefix.suffix {
			try(stem, prefix.flag)
		}
	}
	for _, suffix := range d.affixes {
		front, ok := suffix.stemOf(word, place)
		if !ok || !suffix.suffix {
			continue
		}
		try(front, suffix.flag)
		for _, prefix := range d.affixes {
			stem, ok := prefix.stemOf(front, place)
			switch {
			case !ok || prefix.suffix || len(word)+len(prefix.strip) <= len(prefix.append)+len(suffix.append):
			case prefix.traits&suffix.traits&crosses != 0:
				try(stem, "")
			default:
				try(stem, prefix.flag)
			}
		}
	}
	return slices.Compact(stems)
}

// begins tells whether a longer stem begins with a text.
func (d *ispell) begins(text string) bool {
	at, found := slices.BinarySearch(d.sorted, text)
	if found {
		at++
	}
	return at < len(d.sorted) && strings.HasPrefix(d.sorted[at], text)
}
