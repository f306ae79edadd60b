package textsearch

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// The affix files of the template ispell come in two formats. Each rule has a flag, and applies to the words of the
// dictionary that have this flag.
//
//	Ispell                        Hunspell
//	suffixes
//	flag *A:                      SFX A Y 1
//	    [^AEIOU]Y > -Y,IES        SFX A y ies [^aeiou]y
//
// https://www.postgresql.org/docs/15/textsearch-dictionaries.html#TEXTSEARCH-ISPELL-DICTIONARY

// traits say where a word or an affix may stand.
type traits uint8

const (
	onlyInCompound traits = 1 << iota
	beginsCompound
	withinCompound
	endsCompound
	permittedInCompound
	forbiddenInCompound
	crosses // a prefix and a suffix that both have this trait may be combined

	inCompound = beginsCompound | withinCompound | endsCompound
)

// affix is a rule that makes a word of a stem.
type affix struct {
	flag          string
	suffix        bool
	strip, append string
	condition     *regexp.Regexp // on the stem
	traits        traits
}

// affixFile is what such a file says.
type affixFile struct {
	affixes    []affix
	flagFormat string            // "long" for two characters, "num" for numbers with commas, else one character
	flagTraits map[string]traits // what the flags for compound words mean
	aliases    []string          // sets of flags, which the other lines name by their numbers from 1
}

// hunspellTraits are the directives that give a flag a meaning.
var hunspellTraits = map[string]traits{
	"COMPOUNDFLAG": inCompound, "COMPOUNDBEGIN": beginsCompound, "COMPOUNDMIDDLE": withinCompound, "COMPOUNDLAST": endsCompound,
	"COMPOUNDEND": endsCompound, "ONLYINCOMPOUND": onlyInCompound, "COMPOUNDPERMITFLAG": permittedInCompound, "COMPOUNDFORBIDFLAG": forbiddenInCompound,
}

func readAffixes(lines []string) (*affixFile, error) {
	f := &affixFile{flagTraits: map[string]traits{}}
	read := f.readIspell
	if slices.ContainsFunc(lines, func(line string) bool { return strings.HasPrefix(line, "PFX") || strings.HasPrefix(line, "SFX") }) {
		read = f.readHunspell
	}
	err := read(lines)
	slices.SortStableFunc(f.affixes, func(a, b affix) int { return len(a.append) - len(b.append) }) // the order of the lexemes follows this
	return f, err
}

func (f *affixFile) readIspell(lines []string) error {
	var rule affix
	for _, line := range lines {
		line, _, _ = strings.Cut(line, "#")
		condition, change, isRule := strings.Cut(strings.Join(strings.Fields(line), ""), ">")
		switch words := strings.Fields(line); {
		case isRule:
			rule.strip, rule.append = "", change
			if strip, added, ok := strings.Cut(change, ","); ok {
				rule.strip, rule.append = strings.TrimPrefix(strip, "-"), strings.TrimPrefix(added, "-")
			}
			if err := f.add(rule, condition); err != nil {
				return err
			}
		case len(words) == 1:
			rule.suffix = strings.EqualFold(words[0], "suffixes")
		case len(words) == 3 && strings.EqualFold(words[0], "compoundwords"):
			f.flagTraits[words[2]] = inCompound
		case len(words) == 2 && strings.EqualFold(words[0], "flag"):
			flag := words[1]
			if rule.traits = map[byte]traits{'*': crosses, '~': onlyInCompound}[flag[0]]; rule.traits != 0 {
				flag = flag[1:]
			}
			rule.flag = strings.TrimSuffix(strings.TrimPrefix(flag, `\`), ":")
		}
	}
	return nil
}

func (f *affixFile) readHunspell(lines []string) error {
	var rules [][]string
	for _, line := range lines {
		switch words := strings.Fields(line); {
		case len(words) < 2:
		case hunspellTraits[words[0]] != 0:
			f.flagTraits[words[1]] |= hunspellTraits[words[0]]
		case words[0] == "FLAG":
			f.flagFormat = words[1]
		case words[0] == "AF": // the first has the count, and takes the place of number 0
			f.aliases = append(f.aliases, words[1])
		case len(words) >= 4 && (words[0] == "PFX" || words[0] == "SFX"):
			rules = append(rules, words)
		}
	}
	var group traits
	for _, words := range rules {
		if len(words) == 4 { // it begins the rules of a flag
			group = map[string]traits{"Y": crosses}[words[2]]
			continue
		}
		added, set, _ := strings.Cut(words[3], "/")
		flags, err := f.flags(set)
		if err != nil {
			return err
		}
		rule := affix{flag: words[1], suffix: words[0] == "SFX", strip: orNothing(words[2]), append: orNothing(added), traits: group | f.traitsOf(flags)}
		if err := f.add(rule, words[4]); err != nil {
			return err
		}
	}
	return nil
}

// orNothing reads a field in which 0 stands for the empty string.
func orNothing(field string) string {
	if field == "0" {
		return ""
	}
	return field
}

func (f *affixFile) add(rule affix, condition string) (err error) {
	pattern := "^" + condition
	if rule.suffix {
		pattern = condition + "$"
	}
	if rule.condition, err = regexp.Compile(strings.ToLower(pattern)); err != nil {
		return badFile("invalid regular expression: %s", condition)
	}
	if rule.traits&(onlyInCompound|permittedInCompound) != 0 && rule.traits&inCompound == 0 {
		rule.traits |= inCompound
	}
	rule.strip, rule.append = strings.ToLower(rule.strip), strings.ToLower(rule.append)
	f.affixes = append(f.affixes, rule)
	return nil
}

// unaliased returns the set of flags that follows the slash of a word or a rule.
func (f *affixFile) unaliased(set string) (string, error) {
	if f.aliases == nil || set == "" {
		return set, nil
	}
	n, err := strconv.Atoi(set)
	if err != nil || n < 1 || n >= len(f.aliases) {
		return "", badFile("invalid affix alias \"%s\"", set)
	}
	return f.aliases[n], nil
}

// flags takes such a set apart.
func (f *affixFile) flags(written string) (flags []string, err error) {
	set, err := f.unaliased(written)
	if set == "" {
		return nil, err
	}
	if f.flagFormat == "num" {
		flags = strings.Split(set, ",")
		for _, flag := range flags {
			if _, err := strconv.ParseUint(flag, 10, 16); err != nil {
				return nil, badFile("invalid affix flag \"%s\"", flag)
			}
		}
		return flags, nil
	}
	width := 1
	if f.flagFormat == "long" {
		width = 2
	}
	for flag := range slices.Chunk([]rune(set), width) {
		flags = append(flags, string(flag))
	}
	return flags, nil
}

func (f *affixFile) traitsOf(flags []string) (all traits) {
	for _, flag := range flags {
		all |= f.flagTraits[flag]
	}
	return all
}

// mayStand tells whether a word with the affix may be at a place of a compound word, or for 0 by itself.
func (a *affix) mayStand(place traits) bool {
	switch {
	case place == 0:
		return a.traits&onlyInCompound == 0
	case a.traits&forbiddenInCompound != 0:
		return false
	}
	outside := place == beginsCompound && !a.suffix || place == endsCompound && a.suffix
	return outside || a.traits&place != 0
}

// stemOf undoes the rule for a word at a place, if it applies.
func (a *affix) stemOf(word string, place traits) (stem string, ok bool) {
	if a.suffix {
		stem, ok = strings.CutSuffix(word, a.append)
		stem += a.strip
	} else {
		stem, ok = strings.CutPrefix(word, a.append)
		stem = a.strip + stem
	}
	return stem, ok && a.mayStand(place) && a.condition.MatchString(stem)
}
