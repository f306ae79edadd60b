package builtin

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/builtin/xpath"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// registerXML implements what makes XML; pgsql/analyze calls most of it.
// https://www.postgresql.org/docs/15/functions-xml.html
func registerXML(r *registry) {
	registerXPath(r)
	r.support("xml_parse", true, func(e *Env, a []types.Value) (types.Value, error) {
		return a[0], types.CheckXML(a[0].Bytes, e.wantsDocument(a[1:]), e.meter)
	})
	r.support("xml_formed", true, func(e *Env, a []types.Value) (types.Value, error) {
		err := types.CheckXML(a[0].Bytes, e.wantsDocument(a[1:]), e.meter)
		if strings.HasPrefix(pgerr.Code(err), "2200") {
			return types.BoolValue(false), nil
		}
		return types.BoolValue(true), err
	})
	r.support("xml_document", true, func(e *Env, a []types.Value) (types.Value, error) {
		err := types.CheckXML(a[0].Bytes, true, e.meter)
		if strings.HasPrefix(pgerr.Code(err), "2200") {
			err = pgerr.New("2200L", "not an XML document")
		}
		return a[0], err
	})
	r.support("xml_indent", true, func(e *Env, a []types.Value) (types.Value, error) {
		text, err := xpath.Indent(e.buffer(), a[0].Bytes, a[1].Bool(), e.meter)
		return e.text(text), err
	})
	r.native("xml_parse($1,0,0)", "texttoxml")
	r.native("($1)", "xmltotext")
	r.native("xml_formed($1,0,0)", "xml_is_well_formed")
	r.native("xml_formed($1,0)", "xml_is_well_formed_content")
	r.native("xml_formed($1,1)", "xml_is_well_formed_document")
	r.scalar("xmlcomment", func(e *Env, a []types.Value) (types.Value, error) {
		if bytes.Contains(a[0].Bytes, []byte("--")) || bytes.HasSuffix(a[0].Bytes, []byte("-")) {
			return types.Value{}, pgerr.New("2200S", "invalid XML comment")
		}
		return e.text(fmt.Appendf(e.buffer(), "<!--%s-->", a[0].Bytes)), nil
	})
	r.scalar("xmlconcat2", func(e *Env, a []types.Value) (types.Value, error) {
		var all xmlConcat
		if err := all.Step(e, a); err != nil {
			return types.Value{}, err
		}
		return all.Result(e)
	})
	r.aggregate("xmlagg(xml)", "$1", true, func() Aggregate { return &xmlConcat{} })
	r.support("xml_value", true, func(e *Env, a []types.Value) (types.Value, error) {
		text, err := appendXML(e, e.buffer(), types.OID(a[0].Int64()), a[1], a[2].Bool())
		return e.text(text), err
	})
	r.support("xml_element", false, xmlElement)
	r.support("xml_pi", true, func(e *Env, a []types.Value) (types.Value, error) {
		if bytes.Contains(a[1].Bytes, []byte("?>")) {
			return types.Value{}, pgerr.New("2200T", "invalid XML processing instruction").WithDetail(`XML processing instruction cannot contain "?>".`)
		}
		return e.text(fmt.Appendf(e.buffer(), "<?%s %s?>", a[0].Bytes, bytes.TrimLeft(a[1].Bytes, " "))), nil
	})
	r.support("xml_root", true, func(e *Env, a []types.Value) (types.Value, error) {
		d, rest := types.CutXMLDeclaration(a[0].Bytes)
		d.Version, d.Standalone = string(a[1].Bytes), strings.TrimPrefix(cmp.Or(string(a[2].Bytes), d.Standalone), "no value")
		return e.text(append(d.Append(e.buffer()), rest...)), nil
	})
}

// wantsDocument tells whether a text has to be a document. The first argument says so; with a second one xmloption does.
func (e *Env) wantsDocument(a []types.Value) bool {
	return a[0].Bool() || len(a) > 1 && e.Types.XMLDocument
}

// xmlElement takes a name, the text of the attributes, and the content.
func xmlElement(e *Env, a []types.Value) (types.Value, error) {
	b := fmt.Appendf(e.buffer(), "<%s%s", a[0].Bytes, a[1].Bytes)
	if a[2].IsNull() {
		return e.text(append(b, "/>"...)), nil
	}
	return e.text(fmt.Appendf(b, ">%s</%s>", a[2].Bytes, a[0].Bytes)), nil
}

var xmlAttribute = strings.NewReplacer("&", "&amp;", "<", "&lt;", ">", "&gt;", `"`, "&quot;", "\r", "&#13;", "\n", "&#10;", "\t", "&#9;")

// appendXML writes a value as content, or as that of an attribute. (SQL/XML:2008, 9.8)
func appendXML(e *Env, dst []byte, oid types.OID, v types.Value, attribute bool) (_ []byte, err error) {
	var text []byte
	switch elem := types.ElemOf(oid); {
	case elem != 0:
		for r := types.ReadArray(v.Bytes); err == nil && r.Next(); {
			if !r.Elem.IsNull() {
				text, err = appendXML(e, append(text, "<element>"...), elem, r.Elem, false)
				text, err = append(text, "</element>"...), cmp.Or(err, e.meter.Extend(len(text), valueOverhead))
			}
		}
		oid = types.XMLOID
	case oid == types.BoolOID:
		text = strconv.AppendBool(nil, v.Bool())
	case oid == types.ByteaOID && e.Types.XMLHex:
		text = fmt.Appendf(nil, "%X", v.Bytes)
	case oid == types.ByteaOID:
		const line = 54
		for part := range slices.Chunk(v.Bytes, line) {
			text = append(base64.StdEncoding.AppendEncode(text, part), "\r\n"...)
		}
		text, oid = bytes.TrimSpace(text), types.XMLOID
	case oid == types.DateOID || oid == types.TimestampOID || oid == types.TimestamptzOID:
		text, err = xmlMoment(e, oid, v)
	default:
		text = types.AppendText(nil, oid, -1, v, &e.Types)
	}
	if attribute {
		return append(dst, xmlAttribute.Replace(string(text))...), err
	} else if oid != types.XMLOID {
		return append(dst, xpath.Escape(string(text))...), err
	}
	return append(dst, text...), err
}

func xmlMoment(e *Env, oid types.OID, v types.Value) ([]byte, error) {
	iso := types.DefaultEnv()
	iso.TimeZone = e.Types.TimeZone
	text, word := types.AppendText(nil, oid, -1, v, iso), "date"
	if oid != types.DateOID {
		text, word = bytes.Replace(text, []byte(" "), []byte("T"), 1), "timestamp"
	}
	if bytes.HasSuffix(text, []byte("infinity")) {
		return nil, pgerr.New(pgerr.DatetimeFieldOverflow, "%s out of range", word).WithDetail("XML does not support infinite %s values.", word)
	}
	if oid == types.TimestamptzOID {
		text = withZoneMinutes(text)
	}
	return text, nil
}

// xmlConcat joins values. Of their declarations stays what all of them say.
type xmlConcat struct {
	said types.XMLDeclaration
	text []byte // nil before the first
}

func (c *xmlConcat) Step(e *Env, a []types.Value) error {
	for _, v := range a {
		d, rest := types.CutXMLDeclaration(v.Bytes)
		switch {
		case v.IsNull():
			continue
		case c.text == nil:
			c.said, c.text = d, []byte{}
		case d.Version != c.said.Version:
			c.said.Version = ""
		}
		if err := e.meter.Extend(len(c.text), len(rest)); err != nil {
			return err
		}
		c.said.Standalone, c.text = min(c.said.Standalone, d.Standalone), append(c.text, rest...)
	}
	return nil
}

func (c *xmlConcat) Result(e *Env) (types.Value, error) {
	if c.text == nil {
		return types.Value{}, nil
	}
	return e.text(append(c.said.Append(e.buffer()), c.text...)), nil
}
