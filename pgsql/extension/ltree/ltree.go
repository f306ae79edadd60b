package ltree

import (
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/types"

	"polyreme/pgwire/pgerr"
)

// The types of the extension ltree: paths of labels, and patterns over them. Both are stored as
// their texts. A point comes before all characters of labels, so that paths are ordered by labels.

func lqueryIn(text []byte) (types.Value, error) {
	q, err := parseLquery(string(text))
	return types.TextValue(q.String()), err
}

// versioned is the receive function of a text after a byte that is 1.
func versioned(input func([]byte) (types.Value, error)) func([]byte) (types.Value, error) {
	return func(data []byte) (types.Value, error) {
		if len(data) == 0 || data[0] != 1 {
			return types.Value{}, pgerr.New(pgerr.InternalError, "unsupported ltree version number")
		}
		if err := types.CheckUTF8(data[1:]); err != nil {
			return types.Value{}, err
		}
		return input(data[1:])
	}
}

func sendVersioned(dst []byte, v types.Value, _ *types.Env) []byte {
	return append(append(dst, 1), v.Bytes...)
}

const (
	ltreeLabelMax  = 255
	ltreeLevelsMax = 65535
)

func isLabelByte(c byte) bool {
	return c == '_' || c >= '0' && c <= '9' || c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= 0x80
}

func ltreeIn(text []byte) (types.Value, error) {
	length, levels := 0, 1
	for i, c := range text {
		switch {
		case c == '.' && length > 0:
			length = 0
			levels++
		case !isLabelByte(c):
			return types.Value{}, pgerr.New(pgerr.SyntaxError, "ltree syntax error at character %d", i+1)
		default:
			length++
		}
		if length > ltreeLabelMax {
			return types.Value{}, pgerr.New(pgerr.NameTooLong, "label string is too long").
				WithDetail("Label length is %d, must be at most %d, at character %d.", length, ltreeLabelMax, i+1)
		}
	}
	switch {
	case levels > ltreeLevelsMax:
		return types.Value{}, pgerr.New(pgerr.ProgramLimitExceeded, "number of ltree labels (%d) exceeds the maximum allowed (%d)", levels, ltreeLevelsMax)
	case length == 0 && len(text) > 0:
		return types.Value{}, pgerr.New(pgerr.SyntaxError, "ltree syntax error").WithDetail("Unexpected end of input.")
	}
	return types.TextBytes(text), nil
}

// labelsOf returns the labels of a stored path.
func labelsOf(v types.Value) []string {
	if len(v.Bytes) == 0 {
		return nil
	}
	return strings.Split(string(v.Bytes), ".")
}

// lquery is a pattern of paths.
type lquery []lqueryLevel

// lqueryLevel matches from least to most labels.
type lqueryLevel struct {
	any         bool // *
	not         bool
	counted     bool // has {…}
	least, most int
	variants    []lqueryLabel
}

type lqueryLabel struct {
	text                 string
	fold, prefix, pieces bool // @ * %
}

// parseLquery reads a pattern.
func parseLquery(text string) (q lquery, err error) {
	at := 0
	for _, part := range strings.Split(text, ".") {
		level, ok := parseLqueryLevel(part)
		if !ok {
			if strings.HasPrefix(part, "*") {
				at++ // nothing but a count may follow
			}
			return nil, pgerr.New(pgerr.SyntaxError, "lquery syntax error at character %d", at+1)
		}
		q = append(q, level)
		at += len(part) + 1
	}
	return q, nil
}

func parseLqueryLevel(part string) (level lqueryLevel, ok bool) {
	body, count, counted := strings.Cut(part, "{")
	level.least, level.most, level.counted = 1, 1, counted
	if body == "*" {
		level.any, level.least, level.most = true, 0, ltreeLevelsMax
	}
	if counted {
		if count, ok = strings.CutSuffix(count, "}"); !ok {
			return level, false
		}
		from, to, ranged := strings.Cut(count, ",")
		if !ranged {
			to = from
		}
		level.least, level.most = 0, ltreeLevelsMax
		var err error
		if from != "" {
			if level.least, err = strconv.Atoi(from); err != nil {
				return level, false
			}
		}
		if to != "" {
			if level.most, err = strconv.Atoi(to); err != nil {
				return level, false
			}
		}
		if from == "" && !ranged || level.least < 0 || level.most < level.least || level.most > ltreeLevelsMax {
			return level, false
		}
	}
	if level.any {
		return level, true
	}
	body, level.not = strings.CutPrefix(body, "!")
	for _, variant := range strings.Split(body, "|") {
		name := strings.TrimRight(variant, "@*%")
		flags := variant[len(name):]
		if name == "" || strings.IndexFunc(name, func(c rune) bool { return c < 0x80 && !isLabelByte(byte(c)) }) >= 0 {
			return level, false
		}
		level.variants = append(level.variants, lqueryLabel{
			text: name, fold: strings.Contains(flags, "@"), prefix: strings.Contains(flags, "*"), pieces: strings.Contains(flags, "%"),
		})
	}
	return level, true
}

// String writes the pattern as PostgreSQL does.
func (q lquery) String() string {
	var b strings.Builder
	for i, l := range q {
		if i > 0 {
			b.WriteByte('.')
		}
		if l.any {
			b.WriteByte('*')
		}
		if l.not {
			b.WriteByte('!')
		}
		for i, v := range l.variants {
			if i > 0 {
				b.WriteByte('|')
			}
			b.WriteString(v.text)
			for _, flag := range [...]struct {
				is   bool
				sign byte
			}{{v.pieces, '%'}, {v.fold, '@'}, {v.prefix, '*'}} {
				if flag.is {
					b.WriteByte(flag.sign)
				}
			}
		}
		if l.counted {
			b.WriteString(l.count())
		}
	}
	return b.String()
}

// count writes how many labels a level matches.
func (l *lqueryLevel) count() string {
	least, most := strconv.Itoa(l.least), strconv.Itoa(l.most)
	switch {
	case l.least == l.most:
		return "{" + least + "}"
	case l.most < ltreeLevelsMax && l.least == 0:
		return "{," + most + "}"
	case l.most < ltreeLevelsMax:
		return "{" + least + "," + most + "}"
	case l.least > 0:
		return "{" + least + ",}"
	case l.any:
		return ""
	}
	return "{,}"
}

func (l *lqueryLevel) matches(label string) bool {
	if l.any {
		return true
	}
	for _, v := range l.variants {
		if v.matches(label) {
			return !l.not
		}
	}
	return l.not
}

func (v *lqueryLabel) matches(label string) bool {
	same := func(label, text string) bool {
		if v.fold {
			label, text = string(types.AppendLower(nil, []byte(label))), string(types.AppendLower(nil, []byte(text)))
		}
		return label == text || v.prefix && strings.HasPrefix(label, text)
	}
	if !v.pieces {
		return same(label, v.text)
	}
	has := strings.Split(label, "_")
	for _, wanted := range strings.Split(v.text, "_") {
		if !slices.ContainsFunc(has, func(piece string) bool { return same(piece, wanted) }) {
			return false
		}
	}
	return true
}

// Matches tells whether the pattern matches all labels of a path. It notes which numbers of labels
// the levels so far can have matched, so that it never goes back.
func (q lquery) Matches(labels []string, m *types.Meter) (bool, error) {
	const compareWork = 8
	reached := make([]bool, len(labels)+1)
	reached[0] = true
	for i := range q {
		next := make([]bool, len(labels)+1)
		level := &q[i]
		run := 0   // how many labels before the place match the level
		last := -1 // the nearest place that is reached and leaves the level its least
		size := 1
		for _, v := range level.variants {
			size += len(v.text)
		}
		for end := range next {
			if end > 0 {
				if err := m.Charge(compareWork * size * len(labels[end-1])); err != nil {
					return false, err
				}
				if level.matches(labels[end-1]) {
					run++
				} else {
					run = 0
				}
			}
			if end >= level.least && reached[end-level.least] {
				last = end - level.least
			}
			next[end] = last >= 0 && end-last <= min(run, level.most)
		}
		reached = next
	}
	return reached[len(labels)], nil
}
