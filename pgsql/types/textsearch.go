package types

import (
	"strconv"
	"strings"
	"sync"

	"polyreme/pgsql/syscat"
	"polyreme/pgwire/pgerr"
)

func init() {
	for _, oid := range []OID{RegconfigOID, RegdictionaryOID} {
		implement(oid, behaviour{
			input: withEnv(func(text []byte, env *Env) (Value, error) { return textSearchIn(oid, text, env) }), receive: withoutMods(uint32Recv),
			output: func(dst []byte, v Value, env *Env) []byte { return textSearchOut(dst, oid, v, env) }, send: int4Send, class: "INTEGER",
		})
	}
}

// IsTextSearchName tells whether a type is regconfig or regdictionary.
func IsTextSearchName(oid OID) bool { return oid == RegconfigOID || oid == RegdictionaryOID }

// DefaultTextConfig is the configuration "english", which sessions begin with.
const DefaultTextConfig OID = 13164

// textSearchObjects are the configurations or the dictionaries of text search that every database has.
type textSearchObjects struct {
	what   string
	byName map[string]OID
	byOID  map[OID]string
}

func loadTextSearch(what, catalog, columns string) *textSearchObjects {
	o := &textSearchObjects{what: what, byName: map[string]OID{}, byOID: map[OID]string{}}
	for row := range syscat.Select(catalog, columns) {
		n, _ := strconv.ParseUint(row[0], 10, 32)
		o.byName[row[1]], o.byOID[OID(n)] = OID(n), row[1]
	}
	return o
}

var (
	textConfigs = sync.OnceValue(func() *textSearchObjects {
		return loadTextSearch("configuration", "pg_ts_config", "oid cfgname")
	})
	textDictionaries = sync.OnceValue(func() *textSearchObjects {
		return loadTextSearch("dictionary", "pg_ts_dict", "oid dictname")
	})
)

func textSearchOf(kind OID) *textSearchObjects {
	if kind == RegconfigOID {
		return textConfigs()
	}
	return textDictionaries()
}

// TextSearchOID returns the configuration (of RegconfigOID) or dictionary that a name means.
func TextSearchOID(kind OID, name string) (OID, error) {
	o := textSearchOf(kind)
	bare := strings.TrimPrefix(strings.TrimSpace(name), "pg_catalog.")
	if len(bare) > 2 && bare[0] == '"' && bare[len(bare)-1] == '"' {
		bare = bare[1 : len(bare)-1]
	} else {
		bare = strings.ToLower(bare)
	}
	if oid := o.byName[bare]; oid != 0 {
		return oid, nil
	}
	return 0, pgerr.New(pgerr.UndefinedObject, "text search %s \"%s\" does not exist", o.what, bare)
}

// TextSearchName returns the name of a configuration or dictionary, "" where there is none.
func TextSearchName(kind, oid OID) string { return textSearchOf(kind).byOID[oid] }

func textSearchIn(kind OID, text []byte, env *Env) (Value, error) {
	if len(text) == 1 && text[0] == '-' {
		return IntValue(0), nil
	}
	if n, err := strconv.ParseUint(string(text), 10, 32); err == nil {
		return IntValue(int64(n)), nil
	}
	name, err := ShortNames(text, nil)
	if err != nil {
		return Value{}, err
	}
	oid, err := TextSearchOID(kind, name)
	if err != nil && env != nil && env.RegIn != nil {
		if declared, err := env.RegIn(kind, name); err == nil {
			return IntValue(declared), nil
		}
	}
	return IntValue(int64(oid)), err
}

func textSearchOut(dst []byte, kind OID, v Value, env *Env) []byte {
	if name := TextSearchName(kind, OID(v.Int64())); name != "" {
		return append(dst, name...)
	}
	return regOut(dst, kind, v, env)
}
