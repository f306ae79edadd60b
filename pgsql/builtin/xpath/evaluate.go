package xpath

import (
	"cmp"
	"slices"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Path is an expression that has been compiled.
type Path struct{ run expr }

// expr computes a value.
type expr func(*context) Value

// context is where an expression is evaluated.
type context struct {
	node           *Node
	position, size int
	meter          *types.Meter
}

// failure is the panic that ends compiling or evaluating.
type failure struct{ err error }

func recoverFailure(err *error) {
	switch r := recover().(type) {
	case nil:
	case failure:
		*err = r.err
	default:
		panic(r)
	}
}

// invalid ends with the error of an expression. Its SQLSTATE is that of PostgreSQL 18; earlier ones take it for an internal error.
func invalid(format string, args ...any) {
	panic(failure{pgerr.New("10608", "invalid XPath expression").WithDetail(format, args...)})
}

// stepWork is what visiting a node costs, in bytes read.
const stepWork = 8

func (c *context) charge(steps int) {
	if err := c.meter.Charge(stepWork * steps); err != nil {
		panic(failure{err})
	}
}

// Evaluate computes the value of the path at a node.
func (p *Path) Evaluate(at *Node, meter *types.Meter) (_ Value, err error) {
	defer recoverFailure(&err)
	return p.run(&context{at, 1, 1, meter}), nil
}

// Text is XPath's string() of a value.
func Text(v Value, meter *types.Meter) (_ string, err error) {
	defer recoverFailure(&err)
	return (&context{meter: meter}).string(v), nil
}

func nodesOf(v Value) Nodes {
	nodes, ok := v.(Nodes)
	if !ok {
		invalid("A value is not a set of nodes where one is needed.")
	}
	return nodes
}

// inOrder sorts nodes, and leaves each once. Namespaces have the place of their element, and come after it.
func (c *context) inOrder(all Nodes) Nodes {
	c.charge(len(all))
	order := func(a, b *Node) int { return cmp.Or(a.place-b.place, int(a.kind)-int(b.kind), a.index-b.index) }
	slices.SortFunc(all, order)
	return slices.CompactFunc(all, func(a, b *Node) bool { return order(a, b) == 0 })
}

// filter leaves the nodes that meet predicates. A number stands for that position.
func (c *context) filter(nodes Nodes, predicates []expr) Nodes {
	for _, predicate := range predicates {
		var kept Nodes
		for i, n := range nodes {
			c.charge(1)
			v := predicate(&context{n, i + 1, len(nodes), c.meter})
			if position, is := v.(Number); is && position == Number(i+1) || !is && boolean(v) {
				kept = append(kept, n)
			}
		}
		nodes = kept
	}
	return nodes
}

// step is one of a location path.
type step struct {
	axis       axis
	test       func(*Node) bool
	predicates []expr
}

// from returns the nodes that the step leads to from some.
func (s step) from(c *context, nodes Nodes) (all Nodes) {
	settled := 0
	for _, n := range nodes {
		var found Nodes
		s.axis(n, func(m *Node) {
			if c.charge(1); s.test(m) {
				found = append(found, m)
			}
		})
		if all = append(all, c.filter(found, s.predicates)...); len(all) > 2*settled+1024 { // many may lead to the same
			all = c.inOrder(all)
			settled = len(all)
		}
	}
	return c.inOrder(all)
}

// axis visits nodes, the nearest first.
type axis func(from *Node, visit func(*Node))

var axes = map[string]axis{
	"self":               func(n *Node, visit func(*Node)) { visit(n) },
	"child":              func(n *Node, visit func(*Node)) { each(n.children, visit) },
	"attribute":          func(n *Node, visit func(*Node)) { each(n.attributes, visit) },
	"descendant":         (*Node).walk,
	"descendant-or-self": (*Node).walkWith,
	"ancestor":           func(n *Node, visit func(*Node)) { n.parent.upward(visit) },
	"ancestor-or-self":   (*Node).upward,
	"following-sibling":  (*Node).after,
	"preceding-sibling":  (*Node).before,
	"namespace":          (*Node).namespaces,
	"parent": func(n *Node, visit func(*Node)) {
		if n.parent != nil {
			visit(n.parent)
		}
	},
	"following": func(n *Node, visit func(*Node)) {
		n.upward(func(up *Node) { up.after(func(m *Node) { m.walkWith(visit) }) })
	},
	"preceding": func(n *Node, visit func(*Node)) {
		n.upward(func(up *Node) { up.before(func(m *Node) { m.walkBack(visit) }) })
	},
}

func each(nodes []*Node, visit func(*Node)) {
	for _, n := range nodes {
		visit(n)
	}
}

func (n *Node) walkWith(visit func(*Node)) {
	visit(n)
	n.walk(visit)
}

func (n *Node) walkBack(visit func(*Node)) {
	for _, child := range slices.Backward(n.children) {
		child.walkBack(visit)
	}
	visit(n)
}

func (n *Node) upward(visit func(*Node)) {
	for ; n != nil; n = n.parent {
		visit(n)
	}
}

func (n *Node) isChild() bool {
	return n.parent != nil && n.kind != attributeNode && n.kind != namespaceNode
}

func (n *Node) after(visit func(*Node)) {
	if n.isChild() {
		each(n.parent.children[n.index+1:], visit)
	}
}

func (n *Node) before(visit func(*Node)) {
	for i := n.index - 1; n.isChild() && i >= 0; i-- {
		visit(n.parent.children[i])
	}
}

// namespaces visits those that are declared at an element.
func (n *Node) namespaces(visit func(*Node)) {
	if n.kind != elementNode {
		return
	}
	var all []binding
	n.upward(func(up *Node) {
		for _, b := range up.declared {
			if !slices.ContainsFunc(all, func(nearer binding) bool { return nearer.prefix == b.prefix }) {
				all = append(all, b)
			}
		}
	})
	all = append(all, xmlNamespace)
	slices.Reverse(all)
	for i, b := range all {
		visit(&Node{kind: namespaceNode, name: b.prefix, text: b.uri, place: n.place, index: i, parent: n})
	}
}
