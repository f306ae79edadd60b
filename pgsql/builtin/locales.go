package builtin

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"sync"

	"polyreme/pgsql/collate"
	"polyreme/pgsql/level"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// The functions of the table compare texts by their bytes. For a call under another collation, Under gives
// another template, which names the collation or calls the functions here.

// Collating is what the collation of its arguments means for a call.
type Collating struct {
	Order  types.Order
	Casing collate.Casing
	// Collation is SQLite's for a comparison of the arguments, "" where their type or their columns bring the right one.
	Collation string
	Level     level.Level // of the database
}

// MatchesAsC tells whether an inverted index finds the rows for the call: that knows no collation.
func (c Collating) MatchesAsC() bool {
	return c.Order.Deterministic() && slices.Contains(plainCasings, c.Casing)
}

// plainCasings are those without rules of a language for small letters.
var plainCasings = []collate.Casing{collate.Simple, collate.Root, collate.Swedish, collate.ASCII, collate.CodePoints, collate.Full}

// LocaleUse is what a function does with a collation.
type LocaleUse uint8

// Uses.
const (
	NoLocale  LocaleUse = iota
	comparing           // by an operator of SQLite
	ordering            // its first two arguments, and its result has none of their texts
	equating            // the same, but only equality matters
	choosing            // the greater or the lesser of two
	ranking             // two values of citext, which has no keys
	removing            // elements that are equal to one
	casing              // lower, upper and initcap
	liking              // LIKE
	iliking             // ILIKE
	matching            // regular expressions
	searching           // for a part of a text
	sorting             // the elements of an array
)

var localeUses = sync.OnceValue(func() map[string]LocaleUse {
	uses := map[string]LocaleUse{}
	for use, keys := range []string{
		ordering: `bttextcmp bpcharcmp btnamecmp btnametextcmp bttextnamecmp btarraycmp btrecordcmp width_bucket_array
			array_lt array_le array_gt array_ge record_lt record_le record_gt record_ge`,
		equating: `array_eq array_ne record_eq record_ne arraycontains arraycontained arrayoverlap array_position array_position_start
			array_positions hashtext hashtextextended hashbpchar hashbpcharextended`,
		choosing: "text_larger text_smaller bpchar_larger bpchar_smaller array_larger array_smaller",
		ranking:  "citext_cmp citext_larger citext_smaller",
		removing: "array_remove array_replace",
		casing:   "lower upper initcap casefold",
		sorting:  "array_sort array_sort_order array_sort_order_nulls_first",
		liking:   "textlike textnlike namelike namenlike",
		iliking:  "texticlike texticnlike nameiclike nameicnlike",
		matching: `textregexeq textregexne texticregexeq texticregexne nameregexeq nameregexne nameicregexeq nameicregexne textregexsubstr
			textregexreplace textregexreplace_noopt regexp_match regexp_match_no_flags regexp_matches regexp_matches_no_flags
			regexp_split_to_array regexp_split_to_array_no_flags regexp_split_to_table regexp_split_to_table_no_flags`,
		searching: "textpos replace_text split_part text_starts_with text_to_array text_to_array_null text_to_table text_to_table_null",
	} {
		for key := range strings.FieldsSeq(keys) {
			uses[key] = LocaleUse(use)
		}
	}
	return uses
})

// LocaleUse tells what a function of the table, which may be nil, does with the collation of its arguments.
func (f *Function) LocaleUse() LocaleUse {
	if f == nil || len(f.Args) == 0 {
		return NoLocale
	}
	if of := f.Args[0]; (types.IsText(of) || types.IsCaseless(of)) && comparisonIn(f.SQL) != "" && !strings.Contains(f.Name, "_pattern_") {
		return comparing
	}
	return localeUses()[f.Source]
}

// comparisonIn returns the operator of a template that is a comparison of SQLite's, else "".
func comparisonIn(sql string) string {
	for _, op := range comparisonOperators {
		if strings.HasPrefix(sql, "($1 ") && strings.HasSuffix(sql, " "+op.sql+" $2)") {
			return op.sql
		}
	}
	return ""
}

// Purpose is what an error calls the use where the collation is not known, "" where it need not be.
func (f *Function) Purpose() string {
	switch f.LocaleUse() {
	case liking, NoLocale:
		return ""
	case casing:
		return f.Name + "() function"
	case iliking:
		return "ILIKE"
	case matching:
		return "regular expression"
	}
	return "string comparison"
}

// Under returns the template of a call whose arguments have a collation.
func (f *Function) Under(c Collating) (string, error) {
	use, keyed := f.LocaleUse(), strings.NewReplacer("$1", KeysSQL(c.Order, 1), "$2", KeysSQL(c.Order, 2))
	refused := map[LocaleUse]string{
		liking: "LIKE", iliking: "ILIKE", matching: "regular expressions", searching: "substring searches", removing: f.Name + "()",
	}
	switch {
	case searchesUnder[f.Source] != "" && !c.Order.Deterministic() && c.Level.Has(level.Collations):
		return strings.ReplaceAll(searchesUnder[f.Source], "?", "'"+c.Order.String()+"'"), nil
	case refused[use] != "" && !c.Order.Deterministic():
		return "", pgerr.New(pgerr.FeatureNotSupported, "nondeterministic collations are not supported for %s", refused[use])
	case use == comparing && c.Collation != "":
		return "($1 COLLATE " + c.Collation + " " + comparisonIn(f.SQL) + " $2)", nil
	case use == ordering && c.Order.Collated(), use == equating && !c.Order.Deterministic():
		return keyed.Replace(f.SQL), nil
	case use == choosing && c.Order.Collated():
		return keyed.Replace("CASE ($1 "+map[bool]string{true: ">", false: "<"}[strings.HasSuffix(f.Source, "larger")]+" $2)") + " WHEN 1 THEN $1 WHEN 0 THEN $2 END", nil
	case use == ranking && c.Order.Collated():
		return strings.ReplaceAll(rankingSQL[f.Source], "$1 ?", "$1 COLLATE "+c.Collation), nil
	case use == casing && c.Casing != collate.Simple:
		return caseSQL(c.Casing, map[string]collate.Case{"upper": collate.Upper, "initcap": collate.Title, "casefold": collate.Fold}[f.Source], 1), nil
	case use == sorting && c.Order.Collated():
		return strings.Replace(f.SQL, "''", "'"+c.Order.String()+"'", 1), nil
	case use == matching && c.Casing != collate.ASCII && (c.Order.Collated() || c.Casing != collate.Simple):
		return strings.ReplaceAll(f.SQL, "$2", fmt.Sprintf("(x'%x'||$2)", scriptsMark(c.Casing))), nil
	case use == iliking && c.Casing != collate.Simple:
		return strings.Replace(f.Source[:strings.Index(f.Source, "like")], "ic", "", 1) + "like(" + caseSQL(c.Casing, collate.Lower, 1) + "," + caseSQL(c.Casing, collate.Lower, 2) + ")", nil
	}
	return f.SQL, nil
}

// rankingSQL has the templates of that use, with ? in the place of COLLATE.
var rankingSQL = map[string]string{
	"citext_cmp":     "(($1 ? > $2) - ($1 ? < $2))",
	"citext_larger":  "CASE ($1 ? > $2) WHEN 1 THEN $1 WHEN 0 THEN $2 END",
	"citext_smaller": "CASE ($1 ? < $2) WHEN 1 THEN $1 WHEN 0 THEN $2 END",
}

// KeysSQL is the template for types.Order.Keys of argument number n.
func KeysSQL(o types.Order, n int) string { return fmt.Sprintf("pg_keys($%d,@%[1]d,'%s')", n, o) }

// BehindKeysSQL is the template that makes one value of the keys of an array and the array, for min and max.
func BehindKeysSQL(o types.Order) string { return fmt.Sprintf("pg_behind_keys($1,@1,'%s')", o) }

// WithoutKeysSQL is the template that gives the array back.
const WithoutKeysSQL = "pg_without_keys($1)"

func caseSQL(c collate.Casing, to collate.Case, n int) string {
	return fmt.Sprintf("pg_change_case($%d,'%s',%d)", n, c, to)
}

func registerLocales(r *registry) {
	registerSearchesUnder(r)
	r.support("pg_keys", true, keysOf)
	r.support("pg_behind_keys", true, func(e *Env, a []types.Value) (types.Value, error) {
		keys, err := keysOf(e, a)
		return types.BlobValue(binary.BigEndian.AppendUint32(append(keys.Bytes, a[0].Bytes...), uint32(len(keys.Bytes)))), err
	})
	r.support("pg_without_keys", true, func(_ *Env, a []types.Value) (types.Value, error) {
		end := len(a[0].Bytes) - 4
		return types.BlobValue(a[0].Bytes[binary.BigEndian.Uint32(a[0].Bytes[end:]):end]), nil
	})
	// Queries in entries of format 6 sort by this. NULL gets the least or the greatest abbreviation.
	r.support("pg_abbreviation", false, func(e *Env, a []types.Value) (types.Value, error) {
		o, err := e.order(a[1].Bytes)
		switch {
		case err != nil || a[0].IsNull() && a[2].Bool():
			return e.text(e.buffer()), err
		case a[0].IsNull():
			return e.text(append(e.buffer(), 0xff)), nil
		}
		return e.text(o.Text.AppendAbbreviation(e.buffer(), a[0].Bytes)), nil
	})
	r.support("pg_change_case", true, func(e *Env, a []types.Value) (types.Value, error) {
		key := caseChange{collate.Casing(a[1].Bytes), collate.Case(a[2].Int64())}
		if e.changers == nil {
			e.changers = map[caseChange]func(dst, text []byte) []byte{}
		}
		if e.changers[key] == nil {
			e.changers[key] = key.casing.Changer(key.to)
		}
		return e.text(e.changers[key](e.buffer(), a[0].Bytes)), nil
	})
}

// caseChange is a casing, and the case that it changes to.
type caseChange struct {
	casing collate.Casing
	to     collate.Case
}

// keyGrowthMax is by how much a key may be longer than its text.
const keyGrowthMax = 8

// keysOf takes a value, its type and its order.
func keysOf(e *Env, a []types.Value) (types.Value, error) {
	o, err := e.order(a[2].Bytes)
	if err == nil {
		err = e.meter.Room(keyGrowthMax * len(a[0].Bytes))
	}
	if err != nil {
		return types.Value{}, err
	}
	return o.Keys(types.OID(a[1].Int64()), a[0]), nil
}

// ordersKept bounds those that an Env keeps.
const ordersKept = 64

// order reads the text of an order, which comes with each row.
func (e *Env) order(text []byte) (types.Order, error) {
	o, ok := e.orders[string(text)]
	if ok {
		return o, nil
	}
	if err := o.UnmarshalText(text); err != nil {
		return o, err
	}
	if e.orders == nil || len(e.orders) >= ordersKept {
		e.orders = map[string]types.Order{}
	}
	e.orders[string(text)] = o
	return o, nil
}
