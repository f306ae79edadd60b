package builtin

import (
	"bytes"
	"errors"
	"math"
	"strconv"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// The functions on jsonpath go through a path item by item, as PostgreSQL's jsonpath_exec.c
// does: each item gives its values to the next, and the last one to found.

// pathRun is the evaluation of a path.
type pathRun struct {
	env     *Env
	vars    []byte       // an object
	passed  *jsonPassing // in the place of vars, or nil
	root    []byte
	current []byte // @
	size    int    // of the array whose subscript is evaluated; -1 outside of one
	lax     bool
	zoned   bool // dates and times are compared by TimeZone where they need one
	lenient bool // what is missing or of another kind is no error

	base    pathBase // what an id of keyvalue() counts from
	objects int64    // numbered so far
}

// pathFault is an error that makes a predicate unknown, and that silent functions pass over.
type pathFault struct{ client *pgerr.Error }

func (f pathFault) Error() string { return f.client.Error() }

func pathFails(code, format string, args ...any) error {
	return pathFault{pgerr.New(code, format, args...)}
}

// isFault tells whether err is no more than a pathFault.
func isFault(err error) bool {
	var fault pathFault
	return errors.As(err, &fault)
}

// found are the values that a path gives. Who only asks whether there are any has none.
type found struct{ values [][]byte }

// pathVerdict is what a predicate says.
type pathVerdict uint8

const (
	pathFalse pathVerdict = iota
	pathTrue
	pathUnknown
)

func verdict(is bool) pathVerdict {
	if is {
		return pathTrue
	}
	return pathFalse
}

// item evaluates x for a value, and tells whether it gives any. With unwrap the elements of an
// array take its place, where x is not for arrays.
func (r *pathRun) item(x *types.PathItem, v []byte, to *found, unwrap bool) (bool, error) {
	const work = 50
	if err := r.env.meter.Charge(work + len(v)); err != nil {
		return false, err
	}
	kind := pathKind(v)
	if x.Op.IsTest() {
		is, err := r.test(x, v)
		if err != nil || x.Next == nil && to == nil {
			return true, err
		}
		return r.next(x, [...][]byte{[]byte("false"), []byte("true"), []byte("null")}[is], to)
	}
	if unwrap && kind == '[' && unwraps(x.Op) {
		return r.elements(x, v, to, pathLevels{1, 1}, 1, false)
	}
	switch x.Op {
	case types.PathRoot:
		return r.over(pathBase{r.root, 0}, func() (bool, error) { return r.next(x, r.root, to) })
	case types.PathCurrent:
		return r.next(x, r.current, to)
	case types.PathKey:
		return r.key(x, v, kind, to)
	case types.PathAnyKey:
		if kind != '{' {
			return r.missing("2203C", "jsonpath wildcard member accessor can only be applied to an object")
		}
		return r.elements(x.Next, v, to, pathLevels{1, 1}, 1, r.lax)
	case types.PathAnyIndex:
		switch {
		case kind == '[':
			return r.elements(x.Next, v, to, pathLevels{1, 1}, 1, r.lax)
		case r.lax:
			return r.next(x, v, to)
		}
		return r.missing("22039", "jsonpath wildcard array accessor can only be applied to an array")
	case types.PathIndex:
		return r.index(x, v, kind, to)
	case types.PathAny:
		return r.anyLevel(x, v, kind, to)
	case types.PathFilter:
		is, err := r.filter(x.Left, v)
		if err != nil || is != pathTrue {
			return false, err
		}
		return r.next(x, v, to)
	case types.PathAdd, types.PathSub, types.PathMul, types.PathDiv, types.PathMod:
		return r.arithmetic(x, v, to)
	case types.PathPlus, types.PathMinus:
		return r.sign(x, v, to)
	case types.PathVariable:
		return r.variable(x, to)
	case types.PathNull, types.PathTrue, types.PathFalse:
		return r.next(x, []byte(x.Op.String()), to)
	case types.PathString:
		return r.next(x, types.AppendJSONString(nil, x.Text), to)
	case types.PathNumber:
		return r.next(x, x.Number.Append(nil), to)
	case types.PathLast:
		return r.next(x, strconv.AppendInt(nil, int64(r.size-1), 10), to)
	}
	return r.method(x, v, kind, to)
}

func (r *pathRun) variable(x *types.PathItem, to *found) (bool, error) {
	value, ok := types.JSONKey(r.vars, x.Text)
	base := pathBase{r.vars, 1}
	if r.passed != nil {
		value, ok = r.passed.find(x.Text)
		base.of = value
	} else if r.vars == nil { // the operators have none: any is null
		return r.next(x, []byte("null"), to)
	}
	if !ok {
		return false, pgerr.New(pgerr.UndefinedObject, "could not find jsonpath variable \"%s\"", x.Text)
	}
	return r.over(base, func() (bool, error) { return r.next(x, value, to) })
}

// unwraps tells whether an item is applied to the elements of an array in its place.
func unwraps(op types.PathOp) bool {
	switch op {
	case types.PathKey, types.PathAnyKey, types.PathFilter, types.PathAbs, types.PathFloor, types.PathCeiling, types.PathDouble,
		types.PathKeyValue:
		return true
	}
	return op >= types.PathDatetime
}

// next gives a value of x to the item after it, or to who has asked.
func (r *pathRun) next(x *types.PathItem, v []byte, to *found) (bool, error) {
	if x != nil && x.Next != nil {
		return r.item(x.Next, v, to, r.lax)
	}
	if to != nil {
		to.values = append(to.values, v)
	}
	return true, nil
}

// missing is the error of a value that has not what a path wants.
func (r *pathRun) missing(code, format string, args ...any) (bool, error) {
	if r.lenient {
		return false, nil
	}
	return false, pathFails(code, format, args...)
}

// leniently runs f so that nothing is missing.
func (r *pathRun) leniently(f func() (bool, error)) (bool, error) {
	defer func(lenient bool) { r.lenient = lenient }(r.lenient)
	r.lenient = true
	return f()
}

// pathLevels are levels below a value.
type pathLevels struct{ first, last uint32 }

// elements gives the values within an array or object to x, nil for who has asked: those at
// the levels, of which this is one.
func (r *pathRun) elements(x *types.PathItem, v []byte, to *found, at pathLevels, level uint32, unwrap bool) (any bool, err error) {
	if err := r.env.meter.Charge(len(v)); err != nil {
		return false, err
	}
	for it := types.IterJSON(v); it.Next() && (to != nil || !any); {
		inner := pathKind(it.Value)
		container := inner == '{' || inner == '['
		is := false
		if level >= at.first || at.first == types.PathDeepest && at.last == types.PathDeepest && !container {
			if x == nil {
				is, err = r.next(nil, it.Value, to)
			} else {
				is, err = r.item(x, it.Value, to, unwrap)
			}
		}
		if err == nil && container && level < at.last && (to != nil || !is) {
			var below bool
			below, err = r.elements(x, it.Value, to, at, level+1, unwrap)
			is = is || below
		}
		if any = any || is; err != nil {
			return any, err
		}
	}
	return any, nil
}

func (r *pathRun) key(x *types.PathItem, v []byte, kind byte, to *found) (bool, error) {
	if kind != '{' {
		return r.missing("2203A", "jsonpath member accessor can only be applied to an object")
	}
	value, ok := types.JSONKey(v, x.Text)
	if !ok {
		return r.missing("2203A", "JSON object does not contain key \"%s\"", x.Text)
	}
	return r.next(x, value, to)
}

// anyLevel is .**, which is lenient with what it meets on its way.
func (r *pathRun) anyLevel(x *types.PathItem, v []byte, kind byte, to *found) (any bool, err error) {
	if x.From == 0 {
		any, err = r.leniently(func() (bool, error) { return r.next(x, v, to) })
		if err != nil || any && to == nil {
			return any, err
		}
	}
	if kind != '{' && kind != '[' || x.To == 0 {
		return any, nil
	}
	below, err := r.leniently(func() (bool, error) { return r.elements(x.Next, v, to, pathLevels{x.From, x.To}, 1, r.lax) })
	return any || below, err
}

// index is [1, 3 to last]. In lax mode a value that is no array counts as one of a single
// element.
func (r *pathRun) index(x *types.PathItem, v []byte, kind byte, to *found) (any bool, err error) {
	size := 1
	if kind == '[' {
		size = types.JSONLen(v)
	} else if !r.lax {
		return r.missing("22039", "jsonpath array accessor can only be applied to an array")
	}
	defer func(size int) { r.size = size }(r.size)
	for _, subscript := range x.Ranges {
		r.size = size
		from, err := r.place(subscript.From, v)
		if err != nil {
			return any, err
		}
		last := from
		if subscript.To != nil {
			if last, err = r.place(subscript.To, v); err != nil {
				return any, err
			}
		}
		if !r.lenient && (from < 0 || from > last || last >= size) {
			return any, pathFails("22033", "jsonpath array subscript is out of bounds")
		}
		for i := max(from, 0); i <= min(last, size-1); i++ {
			value := v
			if kind == '[' {
				if err := r.env.meter.Charge(len(v)); err != nil {
					return any, err
				}
				value, _ = types.JSONIndex(v, i)
			}
			is, err := r.next(x, value, to)
			if any = any || is; err != nil || any && to == nil {
				return any, err
			}
		}
	}
	return any, nil
}

// place evaluates a subscript.
func (r *pathRun) place(x *types.PathItem, v []byte) (int, error) {
	var to found
	if _, err := r.item(x, v, &to, r.lax); err != nil {
		return 0, err
	}
	if len(to.values) != 1 || pathKind(to.values[0]) != 'n' {
		return 0, pathFails("22033", "jsonpath array subscript is not a single numeric value")
	}
	n, err := types.ParseNumeric(to.values[0])
	if err != nil {
		return 0, err
	}
	i, ok := n.Trunc(0).Int64()
	if !ok || i != int64(int32(i)) {
		return 0, pathFails("22033", "jsonpath array subscript is out of integer range")
	}
	return int(i), nil
}

// operand evaluates x to a list, in lax mode with the elements of arrays in their place.
func (r *pathRun) operand(x *types.PathItem, v []byte, unwrap bool) ([][]byte, error) {
	var to found
	if _, err := r.item(x, v, &to, r.lax); err != nil || !unwrap || !r.lax {
		return to.values, err
	}
	var all found
	for _, value := range to.values {
		if pathKind(value) != '[' {
			all.values = append(all.values, value)
		} else if _, err := r.elements(nil, value, &all, pathLevels{1, 1}, 1, false); err != nil {
			return nil, err
		}
	}
	return all.values, nil
}

// number is the single number that a list is.
func number(list [][]byte) (types.Numeric, bool) {
	if len(list) != 1 || pathKind(list[0]) != 'n' {
		return types.Numeric{}, false
	}
	n, err := types.ParseNumeric(list[0])
	return n, err == nil
}

func (r *pathRun) arithmetic(x *types.PathItem, v []byte, to *found) (bool, error) {
	left, err := r.operand(x.Left, v, true)
	if err != nil {
		return false, err
	}
	right, err := r.operand(x.Right, v, true)
	if err != nil {
		return false, err
	}
	a, ok := number(left)
	if !ok {
		return false, pathFails("22038", "left operand of jsonpath operator %s is not a single numeric value", x.Op)
	}
	b, ok := number(right)
	if !ok {
		return false, pathFails("22038", "right operand of jsonpath operator %s is not a single numeric value", x.Op)
	}
	if err := r.env.meter.Charge(digitsWork([]types.Value{types.TextBytes(left[0]), types.TextBytes(right[0])})); err != nil {
		return false, err
	}
	result, err := map[types.PathOp]func(a, b types.Numeric) (types.Numeric, error){
		types.PathAdd: types.Numeric.Add, types.PathSub: types.Numeric.Sub, types.PathMul: types.Numeric.Mul,
		types.PathDiv: types.Numeric.Div, types.PathMod: types.Numeric.Mod,
	}[x.Op](a, b)
	if err != nil {
		return false, softened(err)
	}
	return r.next(x, result.Append(nil), to)
}

// softened makes a pathFault of an error that another function gave.
func softened(err error) error {
	var client *pgerr.Error
	if errors.As(err, &client) && client.Code != pgerr.ProgramLimitExceeded && client.Code != pgerr.QueryCanceled {
		return pathFault{client}
	}
	return err
}

// sign is + and - before a value: of each in a list.
func (r *pathRun) sign(x *types.PathItem, v []byte, to *found) (any bool, err error) {
	list, err := r.operand(x.Left, v, true)
	if err != nil {
		return false, err
	}
	for _, value := range list {
		n, ok := number([][]byte{value})
		if !ok {
			if to == nil && x.Next == nil {
				continue
			}
			return any, pathFails("2203B", "operand of unary jsonpath operator %s is not a numeric value", x.Op)
		}
		if x.Op == types.PathMinus {
			n = n.Neg()
		}
		is, err := r.next(x, n.Append(nil), to)
		if any = any || is; err != nil || any && to == nil {
			return any, err
		}
	}
	return any, nil
}

// filter evaluates a predicate for which v is @.
func (r *pathRun) filter(x *types.PathItem, v []byte) (pathVerdict, error) {
	defer func(current []byte) { r.current = current }(r.current)
	r.current = v
	return r.test(x, v)
}

// test evaluates a predicate.
func (r *pathRun) test(x *types.PathItem, v []byte) (pathVerdict, error) {
	switch x.Op {
	case types.PathAnd, types.PathOr:
		decides := verdict(x.Op == types.PathOr)
		left, err := r.test(x.Left, v)
		if err != nil || left == decides {
			return left, err
		}
		right, err := r.test(x.Right, v)
		if err != nil || right == decides || left != pathUnknown {
			return right, err
		}
		return left, nil
	case types.PathNot:
		is, err := r.test(x.Left, v)
		if is == pathUnknown || err != nil {
			return is, err
		}
		return pathTrue - is, nil
	case types.PathUnknown:
		is, err := r.test(x.Left, v)
		return verdict(is == pathUnknown), err
	case types.PathExists:
		to := &found{}
		if r.lax {
			to = nil
		}
		any, err := r.item(x.Left, v, to, r.lax)
		if isFault(err) {
			return pathUnknown, nil
		}
		return verdict(any), err
	case types.PathStartsWith, types.PathLikeRegex:
		return r.eachPair(x, v, false)
	}
	return r.eachPair(x, v, true)
}

// eachPair tests the values of the left side with those of the right one: true if any pair is.
// In strict mode none may be unknown.
func (r *pathRun) eachPair(x *types.PathItem, v []byte, unwrapRight bool) (pathVerdict, error) {
	left, err := r.operand(x.Left, v, true)
	right := [][]byte{nil}
	if err == nil && x.Right != nil {
		right, err = r.operand(x.Right, v, unwrapRight)
	}
	if isFault(err) {
		return pathUnknown, nil
	}
	if err != nil {
		return pathUnknown, err
	}
	result := pathFalse
	for _, a := range left {
		for _, b := range right {
			is, err := r.pair(x, a, b)
			switch {
			case err != nil:
				return pathUnknown, err
			case is == pathUnknown && !r.lax, is == pathTrue && r.lax:
				return is, nil
			case is == pathTrue, is == pathUnknown && result == pathFalse:
				result = is
			}
		}
	}
	return result, nil
}

func (r *pathRun) pair(x *types.PathItem, a, b []byte) (pathVerdict, error) {
	if err := r.env.meter.Charge(len(a) + len(b)); err != nil {
		return pathUnknown, err
	}
	if x.Op != types.PathStartsWith && x.Op != types.PathLikeRegex {
		return r.compare(x.Op, a, b)
	}
	if pathKind(a) != 's' {
		return pathUnknown, nil
	}
	text := types.JSONUnquote(nil, a)
	if x.Op == types.PathLikeRegex {
		re, err := r.env.regexp(x.Text, pathRegexpFlags(x.Flags))
		if err != nil {
			return pathUnknown, err
		}
		is, err := r.env.matches(re, text)
		return verdict(is), err
	}
	if pathKind(b) != 's' {
		return pathUnknown, nil
	}
	return verdict(bytes.HasPrefix(text, types.JSONUnquote(nil, b))), nil
}

// pathRegexpFlags makes flags of XQuery's: there . does not match a newline without s.
func pathRegexpFlags(f types.PathFlags) regexpFlags {
	flags := regexpFlags{ignoreCase: f&types.PathIgnoreCase != 0, literal: f&types.PathQuoted != 0}
	if !flags.literal {
		flags.newlineStop, flags.multiline = f&types.PathDotAll == 0, f&types.PathMultiline != 0
	}
	return flags
}

// compare compares two values: only null with what is of another kind.
func (r *pathRun) compare(op types.PathOp, a, b []byte) (pathVerdict, error) {
	switch ka, kb := pathKind(a), pathKind(b); {
	case ka == momentKind && kb == momentKind:
		order, ok, err := r.compareMoments(a, b)
		if !ok {
			return pathUnknown, err
		}
		return orderIs(op, order), nil
	case ka != kb && (ka == 'z' || kb == 'z'):
		return verdict(op == types.PathNotEqual), nil
	case pathKindName(a) != pathKindName(b) || ka == '{' || ka == '[':
		return pathUnknown, nil
	}
	return orderIs(op, types.CompareJSONB(a, b)), nil
}

// orderIs tells whether a comparison holds, given the order of its operands.
func orderIs(op types.PathOp, c int) pathVerdict {
	switch op {
	case types.PathEqual:
		return verdict(c == 0)
	case types.PathNotEqual:
		return verdict(c != 0)
	case types.PathLess:
		return verdict(c < 0)
	case types.PathLessEqual:
		return verdict(c <= 0)
	case types.PathGreater:
		return verdict(c > 0)
	}
	return verdict(c >= 0)
}

// method is .size() and its kin.
func (r *pathRun) method(x *types.PathItem, v []byte, kind byte, to *found) (bool, error) {
	switch x.Op {
	case types.PathType:
		return r.next(x, types.AppendJSONString(nil, []byte(pathKindName(v))), to)
	case types.PathSize:
		size := 1
		if kind == '[' {
			size = types.JSONLen(v)
		} else if !r.lax {
			return r.missing("22039", "jsonpath item method .size() can only be applied to an array")
		}
		return r.next(x, strconv.AppendInt(nil, int64(size), 10), to)
	case types.PathKeyValue:
		return r.keyValue(x, v, kind, to)
	case types.PathDouble:
		return r.double(x, v, kind, to)
	}
	if x.Op.MakesMoment() {
		return r.datetime(x, v, kind, to)
	} else if x.Op >= types.PathBigint {
		converted, err := convertItem(x, v, kind)
		if err != nil {
			return false, err
		}
		return r.next(x, converted, to)
	}
	n, ok := number([][]byte{v})
	if !ok {
		return false, pathFails("22036", "jsonpath item method .%s() can only be applied to a numeric value", x.Op)
	}
	var err error
	switch x.Op {
	case types.PathAbs:
		n = n.Abs()
	case types.PathFloor:
		n, err = n.Floor()
	default:
		n, err = n.Ceil()
	}
	if err != nil {
		return false, err
	}
	return r.next(x, n.Append(nil), to)
}

// double checks that a value is one of double precision. A number stays as it is.
func (r *pathRun) double(x *types.PathItem, v []byte, kind byte, to *found) (bool, error) {
	text, what := v, ""
	switch kind {
	case 'n':
		what = "numeric argument of jsonpath item method .double() is out of range for type double precision"
	case 's':
		text = types.JSONUnquote(nil, v)
		what = "string argument of jsonpath item method .double() is not a valid representation of a double precision number"
	default:
		return false, pathFails("22036", "jsonpath item method .double() can only be applied to a string or numeric value")
	}
	f, err := types.ParseText(types.Float8OID, -1, text, &r.env.Types)
	if err != nil || math.IsInf(f.Float8(), 0) || math.IsNaN(f.Float8()) {
		if r.env.edges18() && err != nil {
			return false, invalidItem(x, text, types.Float8OID)
		} else if r.env.edges18() {
			what = "NaN or Infinity is not allowed for jsonpath item method .double()"
		}
		return false, pathFails("22036", "%s", what)
	}
	if kind == 's' {
		v = types.NumericFromFloat(f.Float8(), 64).Append(nil)
	}
	return r.next(x, v, to)
}

// CheckPatterns compiles the regular expressions of a jsonpath, which its type only keeps.
func CheckPatterns(path types.Value) error {
	p, err := types.ParsePath(path.Bytes, nil)
	if err != nil {
		return err
	}
	for x := range p.Items {
		if x.Op == types.PathLikeRegex && len(x.Text) <= regexpSizeMax {
			if _, err := compileRegexp(string(x.Text), pathRegexpFlags(x.Flags)); err != nil {
				return err
			}
		}
	}
	return nil
}
