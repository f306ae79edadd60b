package xpath

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"unicode"

	"polyreme/pgsql/types"
)

// Indent appends a value of type xml as XMLSERIALIZE … INDENT shows it: each child of an element without text is on a line of its own.
func Indent(dst, text []byte, document bool, meter *types.Meter) ([]byte, error) {
	if err := types.CheckXML(text, document, meter); err != nil {
		return nil, err
	}
	said, text := types.CutXMLDeclaration(text)
	top, err := (&builder{at: &Node{}, whole: true}).read(text, meter)
	if err != nil {
		return nil, err
	}
	top.dropBlanks()
	if !document && !slices.ContainsFunc(top.children, func(n *Node) bool { return n.kind == doctypeNode }) {
		for i, n := range top.children {
			if i > 0 && n.kind != textNode {
				dst = append(dst, '\n')
			}
			dst = n.indent(dst, 0, unicode.MaxASCII)
		}
		return dst, nil
	}
	if said.Version != "" {
		if dst = fmt.Appendf(dst, `<?xml version="%s" encoding="UTF-8"`, said.Version); said.Standalone != "" {
			dst = fmt.Appendf(dst, ` standalone="%s"`, said.Standalone)
		}
		dst = append(dst, "?>\n"...)
	}
	for _, n := range top.children {
		if n.kind != textNode {
			dst = append(n.indent(dst, 0, unicode.MaxRune), '\n')
		}
	}
	if document {
		dst = bytes.TrimSuffix(dst, []byte("\n"))
	}
	return dst, nil
}

// dropBlanks removes the white space that only lays out the markup below a node. As in libxml2, it stays where it is all that an
// element has, and after other text.
func (n *Node) dropBlanks() {
	if slices.ContainsFunc(n.attributes, func(a *Node) bool { return a.fullName() == "xml:space" && a.text == "preserve" }) {
		return
	}
	mixed, alone := false, len(n.children) == 1
	n.children = slices.DeleteFunc(n.children, func(child *Node) bool {
		child.dropBlanks()
		blank := child.kind == textNode && strings.Trim(child.text, " \t\r\n") == ""
		mixed = mixed || child.kind == textNode && !blank
		return blank && !mixed && !alone
	})
}

// indent is write for a node that has so many elements around it.
func (n *Node) indent(dst []byte, depth int, plain rune) []byte {
	if n.children == nil || slices.ContainsFunc(n.children, func(child *Node) bool { return child.kind == textNode || child.kind == cdataNode }) {
		return n.write(dst, nil, plain)
	}
	const depthShownMax = 30
	line := func(depth int) { dst = append(append(dst, '\n'), strings.Repeat("  ", min(depth, depthShownMax))...) }
	dst = append(n.writeTag(dst, nil, plain), '>')
	for _, child := range n.children {
		line(depth + 1)
		dst = child.indent(dst, depth+1, plain)
	}
	line(depth)
	return fmt.Appendf(dst, "</%s>", n.fullName())
}
