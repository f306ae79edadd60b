package xpath

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

const namePattern = `[\pL_][\pL\pN\pM_.\-]*`

var (
	tokenPattern = regexp.MustCompile(`^(?:"[^"]*"|'[^']*'|` + numberPattern + `|` + namePattern + `(?::(?:\*|` + namePattern + `))?|//|::|\.\.|[!<>]=|[-+*=<>|/()[\].@,])`)
	startsName   = regexp.MustCompile(`^[\pL_]`)
)

// termsMax bounds how deep an expression is: each term may be within the one before.
const termsMax = 5000

// compiler makes functions of the tokens of an expression.
type compiler struct {
	tokens     []string
	namespaces map[string]string
	terms      int
}

// Compile reads an expression. namespaces has what its prefixes stand for.
func Compile(text string, namespaces map[string]string) (_ *Path, err error) {
	defer recoverFailure(&err)
	p := &compiler{namespaces: namespaces}
	for text = strings.TrimLeft(text, blanks); text != ""; {
		token := tokenPattern.FindString(text)
		if token == "" {
			invalid("It cannot be read from \"%.20s\" on.", text)
		}
		p.tokens, text = append(p.tokens, token), strings.TrimLeft(text[len(token):], blanks)
	}
	run := p.binary(0)
	p.expect("")
	return &Path{run}, nil
}

// peek returns a token ahead, "" after the last.
func (p *compiler) peek(n int) string {
	if n < len(p.tokens) {
		return p.tokens[n]
	}
	return ""
}

func (p *compiler) next() string {
	token := p.peek(0)
	p.tokens = p.tokens[min(1, len(p.tokens)):]
	return token
}

func (p *compiler) accept(token string) bool { return p.peek(0) == token && p.next() == token }

func (p *compiler) expect(token string) {
	if !p.accept(token) {
		p.unexpected(p.peek(0))
	}
}

func (p *compiler) unexpected(token string) {
	if token == "" {
		invalid("It ends too early.")
	}
	invalid("\"%s\" is not expected there.", token)
}

// operators are listed by precedence, the lowest first.
var operators = [][]string{{"or"}, {"and"}, {"=", "!="}, {"<", "<=", ">", ">="}, {"+", "-"}, {"*", "div", "mod"}}

func (p *compiler) binary(level int) expr {
	if level == len(operators) {
		return p.unary()
	}
	x := p.binary(level + 1)
	for slices.Contains(operators[level], p.peek(0)) {
		op := p.next()
		x = operation(op, x, p.binary(level+1))
	}
	return x
}

func operation(op string, x, y expr) expr {
	arithmetic := func(f func(a, b float64) float64) expr {
		return func(c *context) Value { return Number(f(c.number(x(c)), c.number(y(c)))) }
	}
	switch op {
	case "or":
		return func(c *context) Value { return Boolean(boolean(x(c)) || boolean(y(c))) }
	case "and":
		return func(c *context) Value { return Boolean(boolean(x(c)) && boolean(y(c))) }
	case "|":
		return func(c *context) Value { return c.inOrder(slices.Concat(nodesOf(x(c)), nodesOf(y(c)))) }
	case "+":
		return arithmetic(func(a, b float64) float64 { return a + b })
	case "-":
		return arithmetic(func(a, b float64) float64 { return a - b })
	case "*":
		return arithmetic(func(a, b float64) float64 { return a * b })
	case "div":
		return arithmetic(func(a, b float64) float64 { return a / b })
	case "mod":
		return arithmetic(math.Mod)
	}
	return func(c *context) Value { return Boolean(c.compare(op, x(c), y(c))) }
}

func (p *compiler) count() {
	if p.terms++; p.terms > termsMax {
		invalid("It has more than %d terms.", termsMax)
	}
}

func (p *compiler) unary() expr {
	if p.count(); p.accept("-") {
		x := p.unary()
		return func(c *context) Value { return Number(-c.number(x(c))) }
	}
	x := p.path()
	for p.accept("|") {
		p.count()
		x = operation("|", x, p.path())
	}
	return x
}

// nodeTypes are the tests that look like calls.
var nodeTypes = map[string][]kind{"node": nil, "text": {textNode, cdataNode}, "comment": {commentNode}, "processing-instruction": {instructionNode}}

func (p *compiler) path() expr {
	var steps []step
	start := p.primary()
	switch token := p.peek(0); {
	case start != nil:
		if predicates, all := p.predicates(), start; predicates != nil {
			start = func(c *context) Value { return c.filter(nodesOf(all(c)), predicates) }
		}
	case token == "/" || token == "//":
		start = func(c *context) (root Value) {
			c.node.upward(func(n *Node) { root = Nodes{n} })
			return root
		}
		if after := p.peek(1); token == "/" && !startsName.MatchString(after) && !slices.Contains([]string{"*", "@", ".", ".."}, after) {
			p.next()
			return start
		}
	default:
		start, steps = func(c *context) Value { return Nodes{c.node} }, []step{p.step()}
	}
	for p.peek(0) == "/" || p.peek(0) == "//" {
		if p.next() == "//" {
			steps = append(steps, step{axis: axes["descendant-or-self"], test: anyNode})
		}
		steps = append(steps, p.step())
	}
	if steps == nil {
		return start
	}
	return func(c *context) Value {
		nodes := nodesOf(start(c))
		for _, s := range steps {
			nodes = s.from(c, nodes)
		}
		return nodes
	}
}

// primary reads a constant, a call, or what is in parentheses. It returns nil before anything else.
func (p *compiler) primary() expr {
	token := p.peek(0)
	_, isType := nodeTypes[token]
	switch {
	case p.accept("("):
		x := p.binary(0)
		p.expect(")")
		return x
	case isLiteral(token):
		return constant(String(p.next()[1 : len(token)-1]))
	case signedNumber.MatchString(token):
		f, _ := strconv.ParseFloat(p.next(), 64)
		return constant(Number(f))
	case startsName.MatchString(token) && p.peek(1) == "(" && !isType:
		return p.call()
	}
	return nil
}

func isLiteral(token string) bool { return token != "" && (token[0] == '"' || token[0] == '\'') }

func constant(v Value) expr { return func(*context) Value { return v } }

func (p *compiler) call() expr {
	name := p.next()
	var args []expr
	for p.next(); !p.accept(")"); args = append(args, p.binary(0)) {
		if args != nil {
			p.expect(",")
		}
	}
	f, known := functions[name]
	if !known || len(args) < f.least || len(args) > f.most {
		invalid("There is no function %s with %d arguments.", name, len(args))
	}
	if args == nil { // those that may have one are about the node then
		args = []expr{func(c *context) Value { return Nodes{c.node} }}
	}
	return func(c *context) Value {
		values := make([]Value, len(args))
		for i, arg := range args {
			values[i] = arg(c)
		}
		v := f.run(c, values)
		if s, ok := v.(String); ok {
			c.charge(len(s))
		}
		return v
	}
}

func (p *compiler) predicates() (all []expr) {
	for p.accept("[") {
		all = append(all, p.binary(0))
		p.expect("]")
	}
	return all
}

func anyNode(*Node) bool { return true }

func (p *compiler) step() step {
	name, principal := "child", elementNode
	switch {
	case p.accept("."):
		return step{axis: axes["self"], test: anyNode}
	case p.accept(".."):
		return step{axis: axes["parent"], test: anyNode}
	case p.accept("@"):
		name = "attribute"
	case p.peek(1) == "::":
		if name = p.next(); axes[name] == nil {
			invalid("There is no axis %s.", name)
		}
		p.next()
	}
	switch name {
	case "attribute":
		principal = attributeNode
	case "namespace":
		principal = namespaceNode
	}
	test := p.test(principal)
	return step{axes[name], test, p.predicates()}
}

// test reads what a step asks of its nodes. Names are those of one kind.
func (p *compiler) test(principal kind) func(*Node) bool {
	token := p.next()
	if kinds, isType := nodeTypes[token]; isType && p.accept("(") {
		target := ""
		if token == "processing-instruction" && isLiteral(p.peek(0)) {
			target = strings.Trim(p.next(), `"'`)
		}
		p.expect(")")
		return func(n *Node) bool {
			return (kinds == nil || slices.Contains(kinds, n.kind)) && (target == "" || n.name == target)
		}
	}
	if token == "*" {
		return func(n *Node) bool { return n.kind == principal }
	} else if !startsName.MatchString(token) {
		p.unexpected(token)
	}
	uri := ""
	if prefix, name, prefixed := strings.Cut(token, ":"); prefixed {
		if uri, token = p.namespaces[prefix], name; prefix == xmlNamespace.prefix {
			uri = xmlNamespace.uri
		} else if uri == "" {
			invalid("The namespace prefix %s is not defined.", prefix)
		}
	}
	return func(n *Node) bool { return n.kind == principal && n.uri == uri && (token == "*" || n.name == token) }
}
