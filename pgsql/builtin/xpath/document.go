// Package xpath evaluates expressions of XPath 1.0 over XML documents, with the results and the output of libxml2, which PostgreSQL
// uses. It reads nothing but its arguments, and charges a meter for each node that it visits.
// https://www.w3.org/TR/1999/REC-xpath-19991116/
package xpath

import (
	"bytes"
	"encoding/xml"
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

type kind uint8

const (
	documentNode kind = iota
	elementNode
	attributeNode
	namespaceNode
	textNode
	cdataNode
	commentNode
	instructionNode
	doctypeNode // only Indent has it
)

// Node is a part of a document, or all of it.
type Node struct {
	kind         kind
	prefix, name string // the name of a namespace is the prefix that it declares
	uri          string // of the namespace that the name is in
	text         string
	place        int // in the order of the document
	index        int // among the children of its parent
	parent       *Node

	children, attributes []*Node
	declared             []binding
}

// binding is the declaration of a namespace.
type binding struct{ prefix, uri string }

var xmlNamespace = binding{"xml", "http://www.w3.org/XML/1998/namespace"}

const (
	depthMax  = 256 // of elements in each other, as in libxml2
	nodeBytes = 200 // that a Node takes
)

func unreadable(format string, args ...any) error {
	return pgerr.New("2200M", "could not parse XML document").WithDetail(format, args...)
}

// Parse reads a document.
func Parse(text []byte, meter *types.Meter) (*Node, error) {
	if err := types.CheckXML(text, true, meter); pgerr.Code(err) == "2200M" {
		return nil, unreadable("%s", pgerr.From(err).Detail)
	} else if err != nil {
		return nil, err
	}
	_, text = types.CutXMLDeclaration(text)
	return (&builder{at: &Node{}}).read(text, meter)
}

// read makes the nodes of a text that is well-formed, and has no declaration.
func (b *builder) read(text []byte, meter *types.Meter) (*Node, error) {
	for d := xml.NewDecoder(bytes.NewReader(text)); ; {
		from := d.InputOffset()
		token, _ := d.RawToken() // it has been checked
		if token == nil {
			return b.at, nil
		}
		if err := meter.Extend(b.nodes*nodeBytes, nodeBytes); err != nil {
			return nil, err
		}
		if err := b.take(token, text[from:d.InputOffset()]); err != nil {
			return nil, err
		}
	}
}

// builder makes the nodes of a document.
type builder struct {
	at           *Node // that is open
	nodes, depth int
	whole        bool // it keeps the text around the elements at the top, and the document type
}

func (b *builder) add(n *Node) *Node {
	b.nodes++
	n.place, n.index, n.parent, b.at.children = b.nodes, len(b.at.children), b.at, append(b.at.children, n)
	return n
}

// take is given each token with its source.
func (b *builder) take(token xml.Token, source []byte) error {
	switch t := token.(type) {
	case xml.StartElement:
		return b.open(t, source)
	case xml.EndElement:
		b.at, b.depth = b.at.parent, b.depth-1
	case xml.CharData:
		if bytes.HasPrefix(source, []byte("<![CDATA[")) {
			b.add(&Node{kind: cdataNode, text: string(t)})
		} else if b.depth > 0 || b.whole {
			b.add(&Node{kind: textNode, text: string(t)})
		}
	case xml.Directive:
		if b.whole {
			b.add(&Node{kind: doctypeNode, text: string(source)})
		}
	case xml.Comment:
		b.add(&Node{kind: commentNode, text: string(t)})
	case xml.ProcInst:
		b.add(&Node{kind: instructionNode, name: t.Target, text: string(t.Inst)})
	}
	return nil
}

var toBlanks = strings.NewReplacer("\n", " ", "\t", " ")

func (b *builder) open(t xml.StartElement, source []byte) error {
	if b.depth++; b.depth > depthMax {
		return unreadable("Elements are nested more than %d deep.", depthMax)
	}
	e := b.add(&Node{kind: elementNode, prefix: t.Name.Space, name: t.Name.Local})
	for _, a := range t.Attr {
		if !bytes.Contains(source, []byte("&#")) { // which is how a line break is kept
			a.Value = toBlanks.Replace(a.Value)
		}
		switch {
		case a.Name.Space != "xmlns" && a.Name != xml.Name{Local: "xmlns"}:
			b.nodes++
			e.attributes = append(e.attributes, &Node{kind: attributeNode, prefix: a.Name.Space, name: a.Name.Local, text: a.Value, place: b.nodes, parent: e})
		case strings.ContainsAny(a.Value, `<>" {}|\^`):
			return unreadable("\"%s\" is not a valid URI.", a.Value)
		case a.Name.Space == "":
			e.declared = append(e.declared, binding{"", a.Value})
		default:
			e.declared = append(e.declared, binding{a.Name.Local, a.Value})
		}
	}
	for _, n := range append([]*Node{e}, e.attributes...) {
		if n == e || n.prefix != "" {
			if n.uri = e.resolve(n.prefix); n.uri == "" && n.prefix != "" {
				return unreadable("Namespace prefix %s on %s is not defined.", n.prefix, n.name)
			}
		}
	}
	b.at = e
	return nil
}

// resolve returns the namespace that a prefix stands for at an element, "" for none.
func (n *Node) resolve(prefix string) string {
	if prefix == xmlNamespace.prefix {
		return xmlNamespace.uri
	}
	for ; n != nil; n = n.parent {
		if at := slices.IndexFunc(n.declared, func(b binding) bool { return b.prefix == prefix }); at >= 0 {
			return n.declared[at].uri
		}
	}
	return ""
}

func (n *Node) fullName() string {
	if n.prefix == "" {
		return n.name
	}
	return n.prefix + ":" + n.name
}

// walk calls visit for all below a node, in their order.
func (n *Node) walk(visit func(*Node)) {
	for _, child := range n.children {
		visit(child)
		child.walk(visit)
	}
}

// Escape makes content of a text.
var Escape = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", "\r", "&#x0d;").Replace

var (
	inElement   = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", "\r", "&#13;")
	inAttribute = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&quot;", "\r", "&#13;", "\n", "&#10;", "\t", "&#9;")
)

// AppendXML appends a node as a value of type xml. An element declares the namespaces that it has from those around it.
func (n *Node) AppendXML(dst []byte) []byte {
	switch n.kind {
	case attributeNode, textNode, namespaceNode:
		return append(dst, Escape(n.text)...)
	case documentNode:
		for _, child := range n.children {
			dst = append(child.write(dst, nil, unicode.MaxRune), '\n')
		}
		return dst
	}
	var inherited []binding
	note := func(e *Node) {
		for _, named := range append([]*Node{e}, e.attributes...) {
			b := binding{named.prefix, named.uri}
			own := false
			for up := e; up != n.parent && !own; up = up.parent {
				own = slices.Contains(up.declared, b)
			}
			if b.uri != "" && b != xmlNamespace && !own && !slices.Contains(inherited, b) {
				inherited = append(inherited, b)
			}
		}
	}
	note(n)
	n.walk(note)
	return n.write(dst, inherited, unicode.MaxASCII)
}

// write appends a node. In attributes the characters beyond plain are written by their numbers.
func (n *Node) write(dst []byte, inherited []binding, plain rune) []byte {
	switch n.kind {
	case textNode:
		return append(dst, inElement.Replace(n.text)...)
	case cdataNode:
		return fmt.Appendf(dst, "<![CDATA[%s]]>", n.text)
	case doctypeNode:
		return append(dst, n.text...)
	case commentNode:
		return fmt.Appendf(dst, "<!--%s-->", n.text)
	case instructionNode:
		return fmt.Appendf(dst, "<?%s?>", strings.TrimSuffix(n.name+" "+n.text, " "))
	}
	if dst = n.writeTag(dst, inherited, plain); n.children == nil {
		return append(dst, "/>"...)
	}
	dst = append(dst, '>')
	for _, child := range n.children {
		dst = child.write(dst, nil, plain)
	}
	return fmt.Appendf(dst, "</%s>", n.fullName())
}

// writeTag appends the start tag of an element without its end.
func (n *Node) writeTag(dst []byte, inherited []binding, plain rune) []byte {
	dst = fmt.Appendf(dst, "<%s", n.fullName())
	for _, b := range slices.Concat(n.declared, inherited) {
		dst = fmt.Appendf(dst, ` %s="%s"`, strings.TrimSuffix("xmlns:"+b.prefix, ":"), inAttribute.Replace(b.uri))
	}
	for _, a := range n.attributes {
		dst = fmt.Appendf(dst, ` %s="`, a.fullName())
		for _, c := range inAttribute.Replace(a.text) {
			if c <= plain {
				dst = utf8.AppendRune(dst, c)
			} else {
				dst = fmt.Appendf(dst, "&#x%X;", c)
			}
		}
		dst = append(dst, '"')
	}
	return dst
}
