package types

import (
	"bytes"
	"strconv"

	"polyreme/pgwire/pgerr"
)

// Whoever works with a jsonpath goes down into it: these keep that off the end of the stack.
const (
	pathDepthMax  = 1000 // of parentheses and their kin
	pathTokensMax = 100_000
)

// ParsePath reads a jsonpath, as PostgreSQL's jsonpath_gram.y does. env may be nil.
func ParsePath(text []byte, env *Env) (path *Path, err error) {
	p := pathParser{pathLexer: pathLexer{text: text, env: env}}
	defer func() {
		switch r := recover().(type) {
		case nil:
		case pathFailure:
			path, err = nil, r.error
		default:
			panic(r)
		}
	}()
	p.advance()
	if p.tok == pathEnd {
		return nil, pgerr.New(pgerr.InvalidTextRepresentation, "invalid input syntax for type jsonpath: \"%s\"", text)
	}
	path = &Path{}
	if p.keyword("strict") {
		path.Strict = true
	} else {
		p.keyword("lax")
	}
	path.First = p.either()
	if p.tok != pathEnd {
		p.fails(p.unexpected())
	}
	p.check(path.First, false, false)
	return path, nil
}

// pathParser reads by recursive descent; it panics with a pathFailure.
type pathParser struct {
	pathLexer
	depth  int
	tokens int
}

type pathFailure struct{ error }

func pathTooDeep() error {
	return pgerr.New(pgerr.StatementTooComplex, "stack depth limit exceeded")
}

func (p *pathParser) fails(err error) { panic(pathFailure{err}) }

func (p *pathParser) advance() {
	if p.tokens++; p.tokens > pathTokensMax {
		p.fails(pathTooDeep())
	}
	if err := p.next(); err != nil {
		p.fails(err)
	}
}

// accept moves past a token, if it is there.
func (p *pathParser) accept(tok pathToken) bool {
	if p.tok != tok {
		return false
	}
	p.advance()
	return true
}

func (p *pathParser) expect(tok pathToken) {
	if !p.accept(tok) {
		p.fails(p.unexpected())
	}
}

func (p *pathParser) keyword(word string) bool {
	if p.tok != pathName || p.word != word {
		return false
	}
	p.advance()
	return true
}

func (p *pathParser) expectKeyword(word string) {
	if !p.keyword(word) {
		p.fails(p.unexpected())
	}
}

// enter guards the stack; what it returns is to be called at the end.
func (p *pathParser) enter() func() {
	if p.depth++; p.depth > pathDepthMax {
		p.fails(pathTooDeep())
	}
	return func() { p.depth-- }
}

// either reads an expression or a predicate.
func (p *pathParser) either() *PathItem {
	defer p.enter()()
	x := p.conjunction()
	for p.tok == "||" {
		x = p.both(PathOr, x, p.conjunction)
	}
	return x
}

func (p *pathParser) conjunction() *PathItem {
	x := p.comparison()
	for p.tok == "&&" {
		x = p.both(PathAnd, x, p.comparison)
	}
	return x
}

// both reads an operator between two predicates, of which the left one is there.
func (p *pathParser) both(op PathOp, left *PathItem, right func() *PathItem) *PathItem {
	p.must(left, true)
	p.advance()
	x := &PathItem{Op: op, Left: left, Right: right()}
	p.must(x.Right, true)
	return x
}

// must refuses, at the token after it, an expression where a predicate is wanted, or the
// reverse.
func (p *pathParser) must(x *PathItem, test bool) {
	if isPredicate(x) != test {
		p.fails(p.unexpected())
	}
}

// isPredicate tells whether x is a predicate; one with something after it is a value.
func isPredicate(x *PathItem) bool { return x.Op.IsTest() && x.Next == nil }

// predicate reads a predicate in parentheses.
func (p *pathParser) predicate() *PathItem {
	p.expect("(")
	x := p.either()
	p.must(x, true)
	p.expect(")")
	return x
}

var pathComparisons = map[pathToken]PathOp{
	"==": PathEqual, "!=": PathNotEqual, "<": PathLess, "<=": PathLessEqual, ">": PathGreater, ">=": PathGreaterEqual,
}

// comparison reads an expression and what makes a predicate of it.
func (p *pathParser) comparison() *PathItem {
	if p.accept("!") {
		if p.tok == "(" {
			return &PathItem{Op: PathNot, Left: p.predicate()}
		}
		if p.word != "exists" {
			p.fails(p.unexpected())
		}
		return &PathItem{Op: PathNot, Left: p.exists()}
	}
	if p.tok == pathName && p.word == "exists" {
		return p.exists()
	}
	x := p.sum()
	op, compares := pathComparisons[p.tok]
	switch {
	case isPredicate(x):
		if p.keyword("is") {
			p.expectKeyword("unknown")
			return &PathItem{Op: PathUnknown, Left: x}
		}
	case compares:
		p.advance()
		x = &PathItem{Op: op, Left: x, Right: p.sum()}
		p.must(x.Right, false)
	case p.keyword("starts"):
		p.expectKeyword("with")
		if p.tok != pathString && p.tok != pathVariable {
			p.fails(p.unexpected())
		}
		x = &PathItem{Op: PathStartsWith, Left: x, Right: p.primary()}
	case p.keyword("like_regex"):
		x = p.likeRegex(x)
	}
	return x
}

func (p *pathParser) exists() *PathItem {
	p.advance()
	p.expect("(")
	x := p.either()
	p.must(x, false)
	p.expect(")")
	return &PathItem{Op: PathExists, Left: x}
}

func (p *pathParser) string() []byte {
	if p.tok != pathString {
		p.fails(p.unexpected())
	}
	value := p.value
	p.advance()
	return value
}

func (p *pathParser) likeRegex(x *PathItem) *PathItem {
	like := &PathItem{Op: PathLikeRegex, Left: x, Text: p.string()}
	if !p.keyword("flag") {
		return like
	}
	for _, c := range string(p.string()) {
		at := bytes.IndexRune([]byte(pathFlagLetters), c)
		if at < 0 {
			p.fails(pgerr.New(pgerr.SyntaxError, "invalid input syntax for type jsonpath").
				WithDetail("Unrecognized flag character \"%c\" in LIKE_REGEX predicate.", c))
		}
		like.Flags |= 1 << at
	}
	if like.Flags&(PathExpanded|PathQuoted) == PathExpanded {
		p.fails(pgerr.New(pgerr.FeatureNotSupported, "XQuery \"x\" flag (expanded regular expressions) is not implemented"))
	}
	return like
}

func (p *pathParser) sum() *PathItem {
	x := p.product()
	for p.tok == "+" || p.tok == "-" {
		x = p.arithmetic(x, p.product)
	}
	return x
}

func (p *pathParser) product() *PathItem {
	x := p.unary()
	for p.tok == "*" || p.tok == "/" || p.tok == "%" {
		x = p.arithmetic(x, p.unary)
	}
	return x
}

func (p *pathParser) arithmetic(left *PathItem, right func() *PathItem) *PathItem {
	p.must(left, false)
	op := map[pathToken]PathOp{"+": PathAdd, "-": PathSub, "*": PathMul, "/": PathDiv, "%": PathMod}[p.tok]
	p.advance()
	x := &PathItem{Op: op, Left: left, Right: right()}
	p.must(x.Right, false)
	return x
}

func (p *pathParser) unary() *PathItem {
	defer p.enter()()
	op := PathMinus
	if p.tok == "+" {
		op = PathPlus
	} else if p.tok != "-" {
		return p.accessors(p.primary())
	}
	p.advance()
	x := p.unary()
	p.must(x, false)
	if x.Op == PathNumber && x.Next == nil {
		if op == PathMinus {
			x.Number = x.Number.Neg()
		}
		return x
	}
	return &PathItem{Op: op, Left: x}
}

// primary reads what a path begins with.
func (p *pathParser) primary() *PathItem {
	x := &PathItem{}
	switch {
	case p.tok == "(":
		p.advance()
		x = p.either()
		p.expect(")")
		return x
	case p.tok == "$":
		x.Op = PathRoot
	case p.tok == "@":
		x.Op = PathCurrent
	case p.tok == pathString:
		x.Op, x.Text = PathString, p.value
	case p.tok == pathVariable:
		x.Op, x.Text = PathVariable, p.value
	case p.tok == pathInteger || p.tok == pathNumber:
		number, err := ParseNumeric(p.value)
		if err != nil {
			p.fails(err)
		}
		x.Op, x.Number = PathNumber, number
	case p.word == "null":
		x.Op = PathNull
	case p.word == "true":
		x.Op = PathTrue
	case p.word == "false":
		x.Op = PathFalse
	case p.word == "last":
		x.Op = PathLast
	default:
		p.fails(p.unexpected())
	}
	p.advance()
	return x
}

// accessors reads what follows x.
func (p *pathParser) accessors(x *PathItem) *PathItem {
	end := x
	for end.Next != nil {
		end = end.Next
	}
	for {
		switch p.tok {
		case ".":
			p.advance()
			end.Next = p.member()
		case "[":
			p.advance()
			end.Next = p.index()
		case "?":
			p.advance()
			end.Next = &PathItem{Op: PathFilter, Left: p.predicate()}
		default:
			return x
		}
		end = end.Next
	}
}

var pathMethods = map[string]PathOp{
	"abs": PathAbs, "size": PathSize, "type": PathType, "floor": PathFloor, "double": PathDouble, "ceiling": PathCeiling,
	"keyvalue": PathKeyValue, "datetime": PathDatetime, "date": PathDate, "time": PathTime, "time_tz": PathTimeTZ, "timestamp": PathTimestamp,
	"timestamp_tz": PathTimestampTZ, "bigint": PathBigint, "boolean": PathBoolean, "decimal": PathDecimal, "integer": PathInteger,
	"number": PathToNumber, "string": PathToString,
}

// member reads what follows a dot.
func (p *pathParser) member() *PathItem {
	switch p.tok {
	case "*":
		p.advance()
		return &PathItem{Op: PathAnyKey}
	case "**":
		p.advance()
		return p.levels()
	case pathName, pathString:
	default:
		p.fails(p.unexpected())
	}
	x := &PathItem{Op: PathKey, Text: p.value}
	method, ok := pathMethods[p.word]
	p.advance()
	if !ok || method > PathDatetime && p.env.oldInput() || !p.accept("(") {
		return x
	}
	x.Op, x.Text = method, nil
	switch {
	case p.tok == ")":
	case method == PathDatetime:
		x.Text = p.string()
	case method == PathDecimal:
		x.Digits = p.precisionAndScale()
	case method >= PathTime && method <= PathTimestampTZ:
		x.Digits = []Numeric{p.integer()}
	}
	p.expect(")")
	return x
}

func (p *pathParser) integer() Numeric {
	if p.tok != pathInteger {
		p.fails(p.unexpected())
	}
	return p.primary().Number
}

// precisionAndScale reads the arguments of .decimal().
func (p *pathParser) precisionAndScale() (digits []Numeric) {
	for more := true; more; more = p.accept(",") {
		if p.accept("-") {
			digits = append(digits, p.integer().Neg())
		} else {
			p.accept("+")
			digits = append(digits, p.integer())
		}
	}
	if len(digits) > 2 {
		p.fails(pgerr.New(pgerr.SyntaxError, "invalid input syntax for type jsonpath").WithDetail(".decimal() can only have an optional precision[,scale]."))
	}
	return digits
}

func (p *pathParser) levels() *PathItem {
	x := &PathItem{Op: PathAny, To: PathDeepest}
	if !p.accept("{") {
		return x
	}
	x.From = p.level()
	x.To = x.From
	if p.keyword("to") {
		x.To = p.level()
	}
	p.expect("}")
	return x
}

func (p *pathParser) level() uint32 {
	if p.keyword("last") {
		return PathDeepest
	}
	if p.tok != pathInteger {
		p.fails(p.unexpected())
	}
	n, err := strconv.ParseInt(string(p.value), 10, 32)
	if err != nil {
		p.fails(pgerr.New(pgerr.NumericValueOutOfRange, "value \"%s\" is out of range for type integer", p.value))
	}
	p.advance()
	return uint32(n)
}

func (p *pathParser) index() *PathItem {
	if p.accept("*") {
		p.expect("]")
		return &PathItem{Op: PathAnyIndex}
	}
	x := &PathItem{Op: PathIndex}
	for {
		r := PathRange{From: p.subscript()}
		if p.keyword("to") {
			r.To = p.subscript()
		}
		x.Ranges = append(x.Ranges, r)
		if !p.accept(",") {
			p.expect("]")
			return x
		}
	}
}

func (p *pathParser) subscript() *PathItem {
	defer p.enter()()
	x := p.sum()
	p.must(x, false)
	return x
}

// check refuses @ outside of a filter, and LAST outside of a subscript.
func (p *pathParser) check(x *PathItem, filtered, subscript bool) {
	for ; x != nil; x = x.Next {
		switch {
		case x.Op == PathCurrent && !filtered:
			p.fails(pgerr.New(pgerr.SyntaxError, "@ is not allowed in root expressions"))
		case x.Op == PathLast && !subscript:
			p.fails(pgerr.New(pgerr.SyntaxError, "LAST is allowed only in array subscripts"))
		}
		p.check(x.Left, filtered || x.Op == PathFilter, subscript)
		p.check(x.Right, filtered, subscript)
		for _, r := range x.Ranges {
			p.check(r.From, filtered, true)
			p.check(r.To, filtered, true)
		}
	}
}
