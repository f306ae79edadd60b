package types

import (
	"strconv"

	"polyreme/pgwire/pgerr"
)

// A jsonpath is stored as its text in the form that PostgreSQL shows.
func init() {
	implement(JsonpathOID, behaviour{input: pathIn, receive: pathRecv, send: pathSend})
}

func pathIn(_ int32, text []byte, env *Env) (Value, error) {
	p, err := ParsePath(text, env)
	if err != nil {
		return Value{}, err
	}
	return TextBytes(p.Append(nil)), nil
}

// pathVersion is the byte in front of jsonpath's binary form.
const pathVersion = 1

func pathRecv(_ int32, data []byte, env *Env) (Value, error) {
	if len(data) == 0 {
		return Value{}, insufficientData()
	}
	if data[0] != pathVersion {
		return Value{}, pgerr.New(pgerr.InternalError, "unsupported jsonpath version number: %d", data[0])
	}
	if err := CheckUTF8(data[1:]); err != nil {
		return Value{}, err
	}
	return pathIn(-1, data[1:], env)
}

func pathSend(dst []byte, v Value, _ *Env) []byte {
	return append(append(dst, pathVersion), v.Bytes...)
}

// Path is a jsonpath.
type Path struct {
	Strict bool
	First  *PathItem
}

// PathItem is a node of a jsonpath. Items follow each other: in $.a[1] the root, a key and an
// index.
type PathItem struct {
	Op          PathOp
	Left, Right *PathItem // operands; one alone is Left
	Next        *PathItem

	Text   []byte      // a key, string, variable, pattern or template
	Number Numeric     // of PathNumber
	Ranges []PathRange // of PathIndex
	From   uint32      // of PathAny: levels
	To     uint32
	Flags  PathFlags // of PathLikeRegex
	Digits []Numeric // of a method: a precision, and for PathDecimal perhaps a scale
}

// PathRange is a subscript; To is nil for one element.
type PathRange struct{ From, To *PathItem }

// PathDeepest is the level "last" of PathAny.
const PathDeepest = 1<<32 - 1

// PathFlags are those of like_regex.
type PathFlags uint8

// Flags of like_regex.
const (
	PathIgnoreCase PathFlags = 1 << iota
	PathDotAll
	PathMultiline
	PathExpanded
	PathQuoted
)

const pathFlagLetters = "ismxq"

// PathOp is the kind of a PathItem.
type PathOp uint8

// Kinds of items.
const (
	PathNull PathOp = iota
	PathTrue
	PathFalse
	PathString
	PathNumber
	PathVariable
	PathRoot
	PathCurrent
	PathLast
	PathKey
	PathAnyKey
	PathIndex
	PathAnyIndex
	PathAny // .**
	PathFilter

	PathOr
	PathAnd
	PathNot
	PathUnknown // is unknown
	PathExists
	PathEqual
	PathNotEqual
	PathLess
	PathLessEqual
	PathGreater
	PathGreaterEqual
	PathStartsWith
	PathLikeRegex

	PathAdd
	PathSub
	PathMul
	PathDiv
	PathMod
	PathPlus
	PathMinus

	PathAbs
	PathSize
	PathType
	PathFloor
	PathDouble
	PathCeiling
	PathKeyValue
	PathDatetime

	// The methods of PostgreSQL 17.

	PathDate
	PathTime
	PathTimeTZ
	PathTimestamp
	PathTimestampTZ
	PathBigint
	PathBoolean
	PathDecimal
	PathInteger
	PathToNumber
	PathToString
)

var pathOpText = map[PathOp]string{
	PathNull: "null", PathTrue: "true", PathFalse: "false", PathRoot: "$", PathCurrent: "@", PathLast: "last", PathAnyIndex: "[*]",
	PathOr: "||", PathAnd: "&&", PathEqual: "==", PathNotEqual: "!=", PathLess: "<", PathLessEqual: "<=", PathGreater: ">",
	PathGreaterEqual: ">=", PathStartsWith: "starts with", PathAdd: "+", PathSub: "-", PathMul: "*", PathDiv: "/", PathMod: "%",
	PathPlus: "+", PathMinus: "-", PathAbs: "abs", PathSize: "size", PathType: "type", PathFloor: "floor", PathDouble: "double",
	PathCeiling: "ceiling", PathKeyValue: "keyvalue", PathDatetime: "datetime", PathDate: "date", PathTime: "time", PathTimeTZ: "time_tz",
	PathTimestamp: "timestamp", PathTimestampTZ: "timestamp_tz", PathBigint: "bigint", PathBoolean: "boolean", PathDecimal: "decimal",
	PathInteger: "integer", PathToNumber: "number", PathToString: "string",
}

// String is the name of an operator or method.
func (op PathOp) String() string { return pathOpText[op] }

// IsTest tells whether an item is a predicate: true, false or unknown.
func (op PathOp) IsTest() bool { return op >= PathOr && op <= PathLikeRegex }

// MakesMoment tells whether an item is a method that gives a date or a time.
func (op PathOp) MakesMoment() bool { return op >= PathDatetime && op <= PathTimestampTZ }

// binds tells how strongly an operator does.
func (op PathOp) binds() int {
	switch op {
	case PathOr:
		return 0
	case PathAnd:
		return 1
	case PathEqual, PathNotEqual, PathLess, PathLessEqual, PathGreater, PathGreaterEqual, PathStartsWith:
		return 2
	case PathAdd, PathSub:
		return 3
	case PathMul, PathDiv, PathMod:
		return 4
	case PathPlus, PathMinus:
		return 5
	}
	return 6
}

// Items yields all items of the path, at any depth.
func (p *Path) Items(yield func(*PathItem) bool) {
	for items := []*PathItem{p.First}; len(items) > 0; items = items[1:] {
		x := items[0]
		if x == nil {
			continue
		} else if !yield(x) {
			return
		}
		items = append(items, x.Left, x.Right, x.Next)
		for _, r := range x.Ranges {
			items = append(items, r.From, r.To)
		}
	}
}

// Append writes the path as PostgreSQL shows it.
func (p *Path) Append(dst []byte) []byte {
	if p.Strict {
		dst = append(dst, "strict "...)
	}
	return p.First.append(dst, false, true)
}

// append writes the item and those after it. key tells that a dot is due before a key,
// brackets that an operator needs them.
func (i *PathItem) append(dst []byte, key, brackets bool) []byte {
	switch i.Op {
	case PathNull, PathTrue, PathFalse, PathRoot, PathCurrent, PathLast, PathAnyIndex:
		dst = append(dst, i.Op.String()...)
	case PathString:
		dst = AppendJSONString(dst, i.Text)
	case PathNumber:
		if dst = i.Number.Append(bracket(dst, '(', i.Next != nil)); i.Next != nil {
			dst = append(dst, ')')
		}
	case PathVariable:
		dst = AppendJSONString(append(dst, '$'), i.Text)
	case PathKey:
		dst = AppendJSONString(bracket(dst, '.', key), i.Text)
	case PathAnyKey:
		dst = append(bracket(dst, '.', key), '*')
	case PathIndex:
		dst = i.appendIndex(dst)
	case PathAny:
		dst = i.appendLevels(bracket(dst, '.', key))
	case PathFilter, PathNot, PathExists, PathUnknown:
		words := map[PathOp][2]string{PathFilter: {"?(", ")"}, PathNot: {"!(", ")"}, PathExists: {"exists (", ")"}, PathUnknown: {"(", ") is unknown"}}[i.Op]
		dst = append(i.Left.append(append(dst, words[0]...), false, false), words[1]...)
	case PathPlus, PathMinus:
		dst = append(bracket(dst, '(', brackets), i.Op.String()...)
		dst = bracket(i.operand(dst, i.Left), ')', brackets)
	case PathLikeRegex:
		dst = append(i.operand(bracket(dst, '(', brackets), i.Left), " like_regex "...)
		dst = bracket(i.appendFlags(AppendJSONString(dst, i.Text)), ')', brackets)
	default:
		if i.Op >= PathAbs {
			dst = i.appendMethod(dst)
			break
		}
		dst = append(append(append(i.operand(bracket(dst, '(', brackets), i.Left), ' '), i.Op.String()...), ' ')
		dst = bracket(i.operand(dst, i.Right), ')', brackets)
	}
	if i.Next != nil {
		return i.Next.append(dst, true, true)
	}
	return dst
}

func bracket(dst []byte, c byte, wanted bool) []byte {
	if wanted {
		return append(dst, c)
	}
	return dst
}

func (i *PathItem) operand(dst []byte, x *PathItem) []byte {
	return x.append(dst, false, x.Op.binds() <= i.Op.binds())
}

func (i *PathItem) appendMethod(dst []byte) []byte {
	dst = append(append(append(dst, '.'), i.Op.String()...), '(')
	if i.Text != nil {
		dst = AppendJSONString(dst, i.Text)
	}
	for n, digits := range i.Digits {
		dst = digits.Append(bracket(dst, ',', n > 0))
	}
	return append(dst, ')')
}

func (i *PathItem) appendIndex(dst []byte) []byte {
	dst = append(dst, '[')
	for n, r := range i.Ranges {
		dst = r.From.append(bracket(dst, ',', n > 0), false, false)
		if r.To != nil {
			dst = r.To.append(append(dst, " to "...), false, false)
		}
	}
	return append(dst, ']')
}

func (i *PathItem) appendLevels(dst []byte) []byte {
	dst = append(dst, "**"...)
	if i.From == 0 && i.To == PathDeepest {
		return dst
	}
	dst = appendLevel(append(dst, '{'), i.From)
	if i.To != i.From {
		dst = appendLevel(append(dst, " to "...), i.To)
	}
	return append(dst, '}')
}

func appendLevel(dst []byte, level uint32) []byte {
	if level == PathDeepest {
		return append(dst, "last"...)
	}
	return strconv.AppendUint(dst, uint64(level), 10)
}

func (i *PathItem) appendFlags(dst []byte) []byte {
	if i.Flags == 0 {
		return dst
	}
	dst = append(dst, ` flag "`...)
	for n, c := range []byte(pathFlagLetters) {
		dst = bracket(dst, c, i.Flags&(1<<n) != 0)
	}
	return append(dst, '"')
}
