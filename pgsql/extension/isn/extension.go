// Package isn is the extension isn: the numbers of products, books, printed music and serials.
package isn

import (
	_ "embed"
	"slices"
	"strconv"

	// the rows

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/effect"
	"polyreme/pgsql/extension"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
)

//go:embed 15-isn.txt
var rows string

// Extension is isn.
var Extension = &extension.Extension{
	Name: "isn", Rows: rows, Types: definitions(), Functions: register,
	Settings: []settings.Parameter{{
		Name: weak, Default: "off", Kind: settings.Bool, Replayed: true, Description: "Marks product numbers with a wrong check digit, and does not refuse them.",
	}},
}

const weak = "isn.weak"

func isWeak(env *types.Env) bool { return env != nil && slices.Contains(env.Switches, weak) }

// oidOf returns the OID of a type by its place in isnTypes.
func oidOf(place int) types.OID {
	return types.FirstOfExtensions + 15*types.ExtensionStep + types.OID(place)*types.TypeStep
}

func definitions() map[types.OID]types.Definition {
	all := map[types.OID]types.Definition{}
	for i, t := range isnTypes {
		d := types.Definition{Output: ean13Out, Class: "INTEGER", From: map[types.OID]types.Conversion{}}
		d.Input = func(_ int32, text []byte, env *types.Env) (types.Value, error) { return t.standard.input(text, env) }
		if t.short {
			d.Output = shortISNOut
		}
		for j, other := range isnTypes {
			d.From[oidOf(j)] = t.standard.convert
			if t.standard == ean13 || other.standard == ean13 || t.standard == other.standard {
				d.StoredAlike = append(d.StoredAlike, oidOf(j))
			}
		}
		all[oidOf(i)] = d
	}
	return all
}

// register implements the functions. The comparisons are those of bigint.
func register(r builtin.Registry) {
	for _, t := range isnTypes {
		r.Native("($1 & 1 = 0)", "is_valid("+t.name+")")
		r.Native("($1 & -2)", "make_valid("+t.name+")")
		if t.standard != ean13 {
			r.Scalar(t.name+"(ean13)", func(_ *builtin.Env, a []types.Value) (types.Value, error) { return t.standard.convert(a[0], -1) })
		}
	}
	r.Scalar("isn_weak()", builtin.NeedSession("isn_weak", func(e *builtin.Env, _ builtin.Session, _ []types.Value) (types.Value, error) {
		return types.BoolValue(isWeak(&e.Types)), nil
	}))
	r.Scalar("isn_weak(bool)", builtin.NeedSession("isn_weak", func(_ *builtin.Env, s builtin.Session, a []types.Value) (types.Value, error) {
		_, err := s.SetSetting(weak, strconv.FormatBool(a[0].Bool()), false)
		return a[0], err
	}))
	r.Does(effect.AsksSession, "isn_weak(bool)")
}
