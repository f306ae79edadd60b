package xpath

import (
	"strings"
	"testing"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

func TestInvalid(t *testing.T) {
	for _, path := range []string{"//", "a[", "a b", "$v", "f()", "count()", "x:a", "up::a", "'a", strings.Repeat("(", 1<<20), strings.Repeat("-", 1<<20)} {
		if _, err := Compile(path, nil); pgerr.Code(err) != "10608" {
			t.Errorf("Compile(%.20q): %v, want 10608", path, err)
		}
	}
	deep := strings.Repeat("<a>", depthMax+1) + strings.Repeat("</a>", depthMax+1)
	for _, document := range []string{"", "<a>", "<a/><b/>", "<x:a/>", deep} {
		if _, err := Parse([]byte(document), &types.Meter{}); pgerr.Code(err) != "2200M" {
			t.Errorf("Parse(%.20q): %v, want 2200M", document, err)
		}
	}
}

// FuzzPath asks that nothing panics, and that each element that a path gives is a document again.
func FuzzPath(f *testing.F) {
	f.Add("//*[@b > 1 or name() = 'c']/following::node() | ..", `<a xmlns="urn:a" xmlns:n="urn:n"><n:b b="2">t<![CDATA[<]]></n:b><c/><?p?></a>`)
	f.Add("substring(translate(., 'a', ''), -1 div 0) = sum(//namespace::*)", "<a>a</a>")
	f.Fuzz(func(t *testing.T, text, source string) {
		path, err := Compile(text, nil)
		document, unread := Parse([]byte(source), &types.Meter{})
		if err != nil || unread != nil || len(text)+len(source) > 200 {
			return
		}
		v, _ := path.Evaluate(document, &types.Meter{})
		nodes, _ := v.(Nodes)
		for _, n := range nodes {
			if _, err := Parse(n.AppendXML(nil), &types.Meter{}); err != nil && n.kind == elementNode {
				t.Errorf("%s gives %s: %v", text, n.AppendXML(nil), err)
			}
		}
	})
}
