package types

import (
	"bytes"
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"polyreme/pgwire/pgerr"
)

// An xml is stored as its text. Clients get it without a declaration that says nothing.
func init() {
	implement(XMLOID, behaviour{input: withEnv(func(text []byte, env *Env) (Value, error) {
		return TextBytes(text), CheckXML(text, orDefault(env).XMLDocument, cmp.Or(orDefault(env).Meter, new(Meter)))
	}), output: func(dst []byte, v Value, _ *Env) []byte {
		d, rest := CutXMLDeclaration(v.Bytes)
		if with := d.Append(dst); len(with) > len(dst) {
			return append(with, rest...)
		}
		return append(dst, bytes.TrimPrefix(rest, []byte("\n"))...)
	}})
}

// XMLDeclaration is what <?xml … ?> says; "" for nothing.
type XMLDeclaration struct{ Version, Standalone string }

var xmlDeclaration = regexp.MustCompile(`^<\?xml\s+version\s*=\s*["']([^"']*)["'](?:\s+encoding\s*=\s*["'][^"']*["'])?(?:\s+standalone\s*=\s*["'](yes|no)["'])?\s*\?>`)

// CutXMLDeclaration takes the declaration from a text.
func CutXMLDeclaration(text []byte) (d XMLDeclaration, rest []byte) {
	m := xmlDeclaration.FindSubmatch(text[:min(len(text), 1024)])
	if m == nil {
		return d, text
	}
	return XMLDeclaration{string(m[1]), string(m[2])}, text[len(m[0]):]
}

// Append writes the declaration, if it says more than is assumed without one.
func (d XMLDeclaration) Append(dst []byte) []byte {
	switch version := cmp.Or(d.Version, "1.0"); {
	case d.Standalone != "":
		return fmt.Appendf(dst, `<?xml version="%s" standalone="%s"?>`, version, d.Standalone)
	case version != "1.0":
		return fmt.Appendf(dst, `<?xml version="%s"?>`, version)
	}
	return dst
}

// xmlWork is what reading a byte costs.
const xmlWork = 40

// chargedReader charges for a text as it is read: one token may be all of it.
type chargedReader struct {
	io.Reader
	meter   *Meter
	refused error
}

func (r *chargedReader) Read(b []byte) (int, error) {
	n, err := r.Reader.Read(b)
	if r.refused == nil {
		r.refused = r.meter.Charge(xmlWork * n)
	}
	return n, cmp.Or(r.refused, err)
}

// CheckXML tells why a text is not well-formed, as a document or as content: 2200M, 2200N.
func CheckXML(text []byte, document bool, meter *Meter) error {
	invalid := pgerr.New("2200N", "invalid XML content")
	if document {
		invalid = pgerr.New("2200M", "invalid XML document")
	}
	_, text = CutXMLDeclaration(text)
	source := &chargedReader{Reader: bytes.NewReader(text), meter: meter}
	d := xml.NewDecoder(source)
	for depth, roots, loose := 0, 0, false; ; {
		token, err := d.Token()
		if source.refused != nil {
			return source.refused
		}
		switch t := token.(type) {
		case nil:
			if err != io.EOF {
				return invalid.WithDetail("%v", err)
			} else if document && (roots != 1 || loose) {
				return invalid.WithDetail("A document has one element at its top, and no text.")
			}
			return nil
		case xml.StartElement:
			if depth++; depth == 1 {
				roots++
			}
			if repeatsAttribute(t) {
				return invalid.WithDetail("Element %s has an attribute twice.", t.Name.Local)
			}
		case xml.EndElement:
			depth--
		case xml.CharData:
			loose = loose || depth == 0 && len(bytes.TrimSpace(t)) > 0
		case xml.ProcInst:
			if strings.EqualFold(t.Target, "xml") {
				return pgerr.New(invalid.Code, "%s: invalid XML declaration", invalid.Message)
			}
		case xml.Directive:
			if document = true; roots > 0 || !bytes.HasPrefix(t, []byte("DOCTYPE")) {
				return invalid
			} else if bytes.Contains(t, []byte("<!ENTITY")) {
				return pgerr.Unsupported("entities of a document's own are not supported")
			}
		}
	}
}

func repeatsAttribute(e xml.StartElement) bool {
	seen := map[xml.Name]bool{}
	for _, a := range e.Attr {
		seen[a.Name] = true
	}
	return len(seen) < len(e.Attr)
}

// XMLName makes a name of XML of an identifier; fully, one that says nothing about namespaces. (SQL/XML:2008, 9.1)
func XMLName(name string, fully bool) string {
	var out []byte
	for i, c := range name {
		allowed := unicode.IsLetter(c) || c == '_' || i > 0 && (unicode.IsDigit(c) || c == '.' || c == '-' || c == ':' && !fully)
		if !allowed || strings.HasPrefix(name[i:], "_x") || fully && i == 0 && strings.HasPrefix(strings.ToLower(name), "xml") {
			out = fmt.Appendf(out, "_x%04X_", c)
		} else {
			out = utf8.AppendRune(out, c)
		}
	}
	return string(out)
}
