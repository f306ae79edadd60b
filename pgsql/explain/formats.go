package explain

import (
	"cmp"
	"encoding/json"
	"fmt"
	"html"
	"slices"
	"strings"
)

// Fields are named values in an order: texts, numbers, Fields and []Fields.
type Fields []Field

// Field is one of them.
type Field struct {
	Name  string
	Value any
}

// Report is the answer to EXPLAIN.
type Report struct {
	Plan *Node
	Run  *Run // with ANALYZE
	More Fields
}

// Run is what was measured, of the plan as a whole.
type Run struct {
	Rows            int64
	Milliseconds    float64
	Timing, Summary bool // where they are shown
}

// Lines returns the rows of "QUERY PLAN" in a format.
func (r Report) Lines(format string) []string {
	switch format {
	case "json":
		text, _ := json.MarshalIndent([]Fields{r.fields()}, "", "  ") // texts and numbers
		return []string{string(text)}
	case "yaml":
		return []string{yaml([]Fields{r.fields()}, "")[1:]}
	case "xml":
		return []string{`<explain xmlns="http://www.postgresql.org/2009/explain">` + xml(Fields{{"Query", r.fields()}}, "") + "</explain>"}
	}
	lines := r.Plan.text("")
	for _, f := range r.More {
		lines = append(lines, fmt.Sprint(f.Name, ": ", f.Value))
	}
	if r.Run == nil {
		return lines
	}
	if lines[0] += " (actual "; r.Run.Timing {
		lines[0] += fmt.Sprintf("time=%.3f ", r.Run.Milliseconds)
	}
	if lines[0] += fmt.Sprintf("rows=%d loops=1)", r.Run.Rows); r.Run.Summary {
		lines = append(lines, fmt.Sprintf("Execution Time: %.3f ms", r.Run.Milliseconds))
	}
	return lines
}

func (n *Node) text(lead string) []string {
	head, indent := lead+n.Type, strings.Repeat(" ", len(lead)+2)
	if n.Index != "" {
		head += " using " + n.Index
	}
	if on := cmp.Or(n.Relation, n.Alias); on != "" {
		if head += " on " + on; n.Alias != on && n.Alias != "" {
			head += " " + n.Alias
		}
	}
	lines := []string{head}
	for _, f := range n.Details {
		lines = append(lines, fmt.Sprint(indent, f.Name, ": ", f.Value))
	}
	for _, below := range n.Plans {
		lines = append(lines, below.text(indent+"->  ")...)
	}
	return lines
}

func (r Report) fields() Fields {
	plan, more := r.Plan.fields(), r.More
	if r.Run != nil {
		if plan = append(plan, Field{"Actual Rows", r.Run.Rows}, Field{"Actual Loops", 1}); r.Run.Timing {
			plan = append(plan, Field{"Actual Total Time", r.Run.Milliseconds})
		}
		if r.Run.Summary {
			more = append(more, Field{"Execution Time", r.Run.Milliseconds})
		}
	}
	return append(Fields{{"Plan", plan}}, more...)
}

func (n *Node) fields() Fields {
	all := append(Fields{{"Node Type", n.Type}, {"Index Name", n.Index}, {"Relation Name", n.Relation}, {"Alias", n.Alias}}, n.Details...)
	all = slices.DeleteFunc(all, func(f Field) bool { return f.Value == "" })
	var plans []Fields
	for _, below := range n.Plans {
		plans = append(plans, below.fields())
	}
	if plans != nil {
		all = append(all, Field{"Plans", plans})
	}
	return all
}

// MarshalJSON keeps the order.
func (all Fields) MarshalJSON() ([]byte, error) {
	var members []string
	for _, f := range all {
		members = append(members, jsonOf(f.Name)+":"+jsonOf(f.Value))
	}
	return []byte("{" + strings.Join(members, ",") + "}"), nil
}

func jsonOf(v any) string {
	text, _ := json.Marshal(v) // texts and numbers
	return string(text)
}

func yaml(value any, indent string) (text string) {
	switch v := value.(type) {
	case Fields:
		for _, f := range v {
			text += "\n" + indent + f.Name + ": " + yaml(f.Value, indent+"  ")
		}
	case []Fields:
		for _, item := range v {
			text += "\n" + indent + "- " + strings.TrimLeft(yaml(item, indent+"  "), "\n ")
		}
	default:
		return jsonOf(v)
	}
	return text
}

func xml(value any, indent string) (text string) {
	all, ok := value.(Fields)
	if plans, many := value.([]Fields); many {
		for _, plan := range plans {
			all = append(all, Field{"Plan", plan})
		}
	} else if !ok {
		return html.EscapeString(fmt.Sprint(value))
	}
	for _, f := range all {
		text += fmt.Sprintf("\n%s  <%s>%s</%[2]s>", indent, strings.ReplaceAll(f.Name, " ", "-"), xml(f.Value, indent+"  "))
	}
	return text + "\n" + indent
}
