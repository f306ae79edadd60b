package collate

import (
	"maps"
	"slices"
	"strings"

	"golang.org/x/text/language"
)

// Tag returns the name of a locale of ICU in the form of BCP 47: de-u-co-phonebk for de@collation=phonebook. It reports false where
// the name has a keyword that this form cannot have.
func Tag(name string) (tag string, ok bool) {
	name = strings.ToLower(name)
	subtags, options := splitName(name)
	if subtags[0] == "" || subtags[0] == "root" {
		subtags[0] = "und"
	}
	const regionLength, scriptLength, keyLength = 2, 4, 2
	for i := 1; i < len(subtags); i++ {
		switch word := subtags[i]; len(word) {
		case regionLength:
			subtags[i] = strings.ToUpper(word)
		case scriptLength:
			subtags[i] = strings.ToUpper(word[:1]) + word[1:]
		}
	}
	if delete(options, ""); len(options) > 0 {
		subtags = append(subtags, "u")
	}
	for _, key := range slices.Sorted(maps.Keys(options)) {
		if len(key) != keyLength {
			return "", false
		}
		if subtags = append(subtags, key); options[key] != "" && options[key] != "true" {
			subtags = append(subtags, options[key])
		}
	}
	name, _, _ = strings.Cut(name, "@")
	if _, private, has := strings.Cut(name, "-x-"); has {
		subtags = append(subtags, "x", private)
	}
	return strings.Join(subtags, "-"), true
}

// IsLanguage tells whether a language has the code, or the code is that of the root.
func IsLanguage(code string) bool {
	_, err := language.ParseBase(code)
	return err == nil
}
