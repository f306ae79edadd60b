package textsearch

import (
	"strings"

	"polyreme/pgsql/types"
)

// synonyms is a dictionary of the template synonym. Each line of its file has a word and what replaces it.
// A star after the replacement makes that a prefix in queries.
type synonyms struct {
	of       map[string]Form
	keepCase bool
}

func readSynonyms(lines []string, keepCase bool) *synonyms {
	s := &synonyms{of: map[string]Form{}, keepCase: keepCase}
	for _, line := range lines {
		if !keepCase {
			line = strings.ToLower(line)
		}
		if words := strings.Fields(line); len(words) >= 2 {
			text, prefix := strings.CutSuffix(words[1], "*")
			s.of[words[0]] = Form{Text: []byte(text), Prefix: prefix}
		}
	}
	return s
}

func (s *synonyms) forms(word []byte, _ *types.Meter) ([]Form, error) {
	if !s.keepCase {
		word = lower(word)
	}
	if form, ok := s.of[string(word)]; ok {
		return []Form{form}, nil
	}
	return nil, nil
}
