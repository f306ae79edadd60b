package textsearch

import (
	"strconv"
	"strings"

	"polyreme/pgwire/pgerr"
)

// HeadlineOptions say how a headline looks. Lengths are in words.
type HeadlineOptions struct {
	MaxWords, MinWords int
	ShortWord          int // bytes of a word that a headline should not end with
	Fragments          int // 0 is one part of the text that has all
	All                bool
	Start, Stop        string // around what matches
	Delimiter          string // between fragments
}

// ParseHeadlineOptions reads a list like MaxWords=10, StartSel="<em>".
func ParseHeadlineOptions(text string) (HeadlineOptions, error) {
	o := HeadlineOptions{MaxWords: 35, MinWords: 15, ShortWord: 3, Start: "<b>", Stop: "</b>", Delimiter: " ... "}
	for rest := text; ; {
		if rest = strings.TrimLeft(rest, " \t\n\v\f\r,"); rest == "" {
			return o, o.check()
		}
		name, value, after, ok := cutOption(rest)
		if !ok {
			return o, pgerr.New(pgerr.SyntaxError, "invalid parameter list format: \"%s\"", text)
		}
		if err := o.set(name, value); err != nil {
			return o, err
		}
		rest = after
	}
}

// cutOption reads name=value; either may be in quotes.
func cutOption(s string) (name, value, rest string, ok bool) {
	if s[0] == '"' {
		if name, s, ok = cutQuoted(s); !ok {
			return "", "", "", false
		}
	} else {
		end := strings.IndexAny(s, "= \t\n\v\f\r")
		if end < 0 {
			return "", "", "", false
		}
		name, s = s[:end], s[end:]
	}
	if s = strings.TrimLeft(s, " \t\n\v\f\r"); !strings.HasPrefix(s, "=") {
		return "", "", "", false
	}
	s = strings.TrimLeft(s[1:], " \t\n\v\f\r")
	if strings.HasPrefix(s, "E'") {
		s = s[1:]
	}
	switch {
	case s == "":
		return "", "", "", false
	case s[0] == '"' || s[0] == '\'':
		value, rest, ok = cutQuoted(s)
		return name, value, rest, ok
	}
	end := strings.IndexAny(s, ", \t\n\v\f\r")
	if end < 0 {
		end = len(s)
	}
	return name, s[:end], s[end:], true
}

// cutQuoted reads a string in quotes, which stand twice in it.
func cutQuoted(s string) (value, rest string, ok bool) {
	quote := s[0]
	var b strings.Builder
	for i := 1; i < len(s); i++ {
		switch {
		case s[i] == quote && (i+1 == len(s) || s[i+1] != quote):
			return b.String(), s[i+1:], true
		case s[i] == quote, s[i] == '\\' && quote == '\'' && i+1 < len(s) && s[i+1] == '\\':
			i++
		}
		b.WriteByte(s[i])
	}
	return "", "", false
}

// markBytesMax bounds what is put around matches and between fragments.
const markBytesMax = 1<<15 - 1

func (o *HeadlineOptions) set(name, value string) error {
	numbers := map[string]*int{"maxwords": &o.MaxWords, "minwords": &o.MinWords, "shortword": &o.ShortWord, "maxfragments": &o.Fragments}
	texts := map[string]*string{"startsel": &o.Start, "stopsel": &o.Stop, "fragmentdelimiter": &o.Delimiter}
	key := strings.ToLower(name)
	switch {
	case numbers[key] != nil:
		n, err := strconv.ParseInt(strings.TrimSpace(value), 10, 32)
		if err != nil {
			return pgerr.New(pgerr.InvalidTextRepresentation, "invalid input syntax for type integer: \"%s\"", value)
		}
		*numbers[key] = int(n)
	case texts[key] != nil:
		if len(value) > markBytesMax {
			return pgerr.New(pgerr.InvalidParameterValue, "value for \"%s\" is too long", name)
		}
		*texts[key] = value
	case key == "highlightall":
		switch strings.ToLower(value) {
		case "1", "on", "true", "t", "y", "yes":
			o.All = true
		default:
			o.All = false
		}
	default:
		return pgerr.New(pgerr.InvalidParameterValue, "unrecognized headline parameter: \"%s\"", name)
	}
	return nil
}

func (o *HeadlineOptions) check() error {
	message := ""
	switch {
	case o.All:
	case o.MinWords >= o.MaxWords:
		message = "MinWords should be less than MaxWords"
	case o.MinWords <= 0:
		message = "MinWords should be positive"
	case o.ShortWord < 0:
		message = "ShortWord should be >= 0"
	case o.Fragments < 0:
		message = "MaxFragments should be >= 0"
	}
	if message == "" {
		return nil
	}
	return pgerr.New(pgerr.InvalidParameterValue, "%s", message)
}
