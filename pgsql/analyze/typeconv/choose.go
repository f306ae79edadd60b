package typeconv

import (
	"strings"

	"polyreme/pgsql/builtin"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/types"
)

// Candidate is a function that a call may mean.
type Candidate struct {
	Fn       *builtin.Function
	Op       *builtin.Operator
	Args     []types.OID // declared types of the actual arguments, VARIADIC expanded
	Variadic int         // number of arguments gathered into the variadic array
	defaults int         // number of arguments taken from defaults
	Order    []int       // of named calls: parameter number of each argument
}

// MatchArgTypes keeps the candidates whose arguments coerce implicitly
// (func_match_argtypes).
func MatchArgTypes(in []types.OID, cands []Candidate) []Candidate {
	out := cands[:0:0]
	for _, c := range cands {
		if CanCoerce(in, c.Args, Implicit) {
			out = append(out, c)
		}
	}
	return out
}

// SelectCandidate is PostgreSQL's func_select_candidate: the best of several
// candidates, or nil.
func SelectCandidate(in []types.OID, cands []Candidate) *Candidate {
	unknowns := 0
	for _, t := range in {
		if t == types.UnknownOID {
			unknowns++
		}
	}
	// Keep those with the most exact matches.
	cands = keepBest(cands, func(c *Candidate) int {
		n := 0
		for i, t := range in {
			if t != types.UnknownOID && c.Args[i] == t {
				n++
			}
		}
		return n
	})
	if len(cands) == 1 {
		return &cands[0]
	}
	// Keep those with exact matches or preferred types at the most places.
	cands = keepBest(cands, func(c *Candidate) int {
		n := 0
		for i, t := range in {
			if t != types.UnknownOID && (c.Args[i] == t || Preferred(Category(t), c.Args[i])) {
				n++
			}
		}
		return n
	})
	if len(cands) == 1 {
		return &cands[0]
	}
	if unknowns == 0 {
		return nil
	}
	if cands = resolveUnknownCategories(in, cands); len(cands) == 1 {
		return &cands[0]
	}
	return sameTypeGuess(in, cands, unknowns)
}

func keepBest(cands []Candidate, score func(*Candidate) int) []Candidate {
	best := -1
	var out []Candidate
	for i := range cands {
		switch n := score(&cands[i]); {
		case n > best:
			best = n
			out = append(out[:0:0], cands[i])
		case n == best:
			out = append(out, cands[i])
		}
	}
	return out
}

// resolveUnknownCategories picks a type category for each unknown argument:
// string if any candidate takes one, else the one that all agree on; and keeps
// the candidates that fit it.
func resolveUnknownCategories(in []types.OID, cands []Candidate) []Candidate {
	n := len(in)
	cats := make([]byte, n)
	prefs := make([]bool, n)
	for i, t := range in {
		if t != types.UnknownOID {
			continue
		}
		conflict := false
		for k := range cands {
			arg := cands[k].Args[i]
			cat := Category(arg)
			pref := Preferred(cat, arg)
			switch {
			case cats[i] == 0:
				cats[i], prefs[i] = cat, pref
			case cats[i] == cat:
				prefs[i] = prefs[i] || pref
			case cat == 'S':
				cats[i], prefs[i] = cat, pref
				conflict = false
			case cats[i] == 'S':
			default:
				conflict = true
			}
		}
		if conflict && cats[i] != 'S' {
			return cands
		}
	}
	var out []Candidate
	for k := range cands {
		if fitsCategories(in, &cands[k], cats, prefs) {
			out = append(out, cands[k])
		}
	}
	if len(out) == 0 {
		return cands
	}
	return out
}

func fitsCategories(in []types.OID, c *Candidate, cats []byte, prefs []bool) bool {
	for i, t := range in {
		if t != types.UnknownOID {
			continue
		}
		cat := Category(c.Args[i])
		if cat != cats[i] || prefs[i] && !Preferred(cat, c.Args[i]) {
			return false
		}
	}
	return true
}

// sameTypeGuess is the last resort: if all known arguments have one type, the
// unknown ones are taken to have it too.
func sameTypeGuess(in []types.OID, cands []Candidate, unknowns int) *Candidate {
	if unknowns == len(in) {
		return nil
	}
	known := types.UnknownOID
	for _, t := range in {
		if t == types.UnknownOID {
			continue
		}
		if known != types.UnknownOID && known != t {
			return nil
		}
		known = t
	}
	guess := make([]types.OID, len(in))
	for i := range guess {
		guess[i] = known
	}
	var found *Candidate
	for k := range cands {
		if CanCoerce(guess, cands[k].Args, Implicit) {
			if found != nil {
				return nil
			}
			found = &cands[k]
		}
	}
	return found
}

// ExactOperator finds the operator with exactly these types; an unknown operand
// is taken to have the type of the other.
func ExactOperator(ops []*builtin.Operator, left, right types.OID) *builtin.Operator {
	switch {
	case left == 0:
		if right == types.UnknownOID {
			return nil
		}
	case left == types.UnknownOID && right == types.UnknownOID:
		return nil
	case left == types.UnknownOID:
		left = right
	case right == types.UnknownOID:
		right = left
	}
	for _, op := range ops {
		if op.Left == left && op.Right == right {
			return op
		}
	}
	return nil
}

// OperatorSignature names an operator and its operands in messages; typeText names types.
func OperatorSignature(name ast.Operator, left, right types.OID, typeText func(types.OID) string) string {
	n := name.Name
	if len(name.Schema) > 0 {
		n = strings.Join(name.Schema, ".") + "." + n
	}
	if left == 0 {
		return n + " " + typeText(right)
	}
	return typeText(left) + " " + n + " " + typeText(right)
}

// Candidates lists the functions that a call with that name may mean
// (FuncnameGetCandidates).
func Candidates(fns []*builtin.Function, nargs int, names []string, expandVariadic bool) []Candidate {
	var out []Candidate
	for _, fn := range fns {
		if len(names) > 0 {
			// The array of a variadic function has a name only where it is given whole, and last.
			if c, ok := namedCandidate(fn, nargs, names); ok && (fn.Variadic == 0 || !expandVariadic && c.Order[nargs-1] == nargs-1) {
				out = append(out, c)
			}
			continue
		}
		if expandVariadic && fn.Variadic != 0 && fn.Variadic != types.AnyOID && nargs >= len(fn.Args) {
			args := make([]types.OID, 0, nargs)
			args = append(args, fn.Args[:len(fn.Args)-1]...)
			for len(args) < nargs {
				args = append(args, fn.Variadic)
			}
			out = append(out, Candidate{Fn: fn, Args: args, Variadic: nargs - len(fn.Args) + 1})
			continue
		}
		if fn.Variadic == types.AnyOID && nargs >= len(fn.Args) {
			args := make([]types.OID, 0, nargs)
			args = append(args, fn.Args[:len(fn.Args)-1]...)
			for len(args) < nargs {
				args = append(args, types.AnyOID)
			}
			out = append(out, Candidate{Fn: fn, Args: args})
			continue
		}
		if nargs > len(fn.Args) || nargs < len(fn.Args)-len(fn.Defaults) {
			continue
		}
		out = append(out, Candidate{Fn: fn, Args: fn.Args[:nargs], defaults: len(fn.Args) - nargs})
	}
	return preferNoVariadic(out)
}

// preferNoVariadic drops a variadic candidate where a plain one has the same
// argument types.
func preferNoVariadic(cands []Candidate) []Candidate {
	out := make([]Candidate, 0, len(cands))
	for i, c := range cands {
		shadowed := false
		for j, d := range cands {
			if i != j && SameOIDs(c.Args, d.Args) && (c.Variadic > 0 && d.Variadic == 0 || c.defaults > d.defaults && c.Variadic == d.Variadic && !c.Fn.Called()) {
				shadowed = true
			}
		}
		if !shadowed {
			out = append(out, c)
		}
	}
	return out
}

// SameOIDs tells whether two lists of types are the same.
func SameOIDs(x, y []types.OID) bool {
	if len(x) != len(y) {
		return false
	}
	for i := range x {
		if x[i] != y[i] {
			return false
		}
	}
	return true
}

// namedCandidate matches a call with named arguments: the last len(names) of
// nargs arguments have names.
func namedCandidate(fn *builtin.Function, nargs int, names []string) (Candidate, bool) {
	if len(fn.ArgNames) == 0 || nargs > len(fn.Args) {
		return Candidate{}, false
	}
	c := Candidate{Fn: fn, defaults: len(fn.Args) - nargs}
	used := make([]bool, len(fn.Args))
	positional := nargs - len(names)
	for i := range positional {
		c.Order = append(c.Order, i)
		c.Args = append(c.Args, fn.Args[i])
		used[i] = true
	}
	for _, name := range names {
		at := inputArgument(fn, name)
		if at < 0 || used[at] {
			return Candidate{}, false
		}
		used[at] = true
		c.Order = append(c.Order, at)
		c.Args = append(c.Args, fn.Args[at])
	}
	for i := range used {
		if !used[i] && i < len(fn.Args)-len(fn.Defaults) {
			return Candidate{}, false
		}
	}
	return c, true
}

// inputArgument returns the number among the input arguments of the one called
// name, or -1.
func inputArgument(fn *builtin.Function, name string) int {
	in := 0
	for i, n := range fn.ArgNames {
		if fn.ArgModes != "" && (fn.ArgModes[i] == 'o' || fn.ArgModes[i] == 't') {
			continue
		}
		if n == name {
			return in
		}
		in++
	}
	return -1
}

// CastByCall tells whether name(x) is a cast: a type's name over an unknown
// literal, or a conversion that needs no function.
func CastByCall(t *types.Type, in types.OID) bool {
	if t == nil || t.Kind == 'p' || t.Kind == 'c' {
		return false
	}
	if in == types.UnknownOID {
		return true
	}
	switch FindPathway(t.OID, in, Explicit) {
	case PathRelabel:
		return true
	case pathIO:
		if types.IsRow(in) && Category(t.OID) == 'S' {
			return false // text(x) and x.text are for functions and fields
		}
		return types.CastLookup(in, t.OID) != nil || Category(t.OID) == 'S' || Category(in) == 'S'
	}
	return false
}

// CallSignature names a function and its arguments in messages; typeText names types.
func CallSignature(name []string, in []types.OID, names []string, typeText func(types.OID) string) string {
	var b strings.Builder
	b.WriteString(strings.Join(name, "."))
	b.WriteByte('(')
	for i, t := range in {
		if i > 0 {
			b.WriteString(", ")
		}
		if k := i - (len(in) - len(names)); k >= 0 && len(names) > 0 {
			b.WriteString(names[k])
			b.WriteString(" => ")
		}
		b.WriteString(typeText(t))
	}
	b.WriteByte(')')
	return b.String()
}
