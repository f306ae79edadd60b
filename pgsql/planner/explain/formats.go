package explain

import (
	"cmp"
	"encoding/json"
	"fmt"
	"html"
	"slices"
	"strconv"
	"strings"
	"time"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/deparse"
)

// Fields are named values in an order: texts, numbers, Fields and []Fields.
type Fields []Field

// Field is one of them.
type Field struct {
	Name  string
	Value any
}

// Options are those of EXPLAIN.
type Options struct {
	Format                                            string
	Analyze, Verbose, Costs, Buffers, Timing, Summary bool
	Generic                                           bool   // the plan is that for any values of the parameters, which nobody gives
	Serialize                                         string // the format in which a run encodes the rows, "text" or "binary"; "" if it only counts them
	Way                                               bool   // the report says what the statement does, and which way it takes
	Detailed                                          bool   // the text is that of PostgreSQL 18
}

// Report is the answer to EXPLAIN.
type Report struct {
	Options
	Plan *Node
	Run  *Run
	More Fields
}

// costOfRow makes the costs of pgsql/planner about as large as PostgreSQL's.
const costOfRow = 0.02

// Lines returns the rows of "QUERY PLAN".
func (r Report) Lines() []string {
	switch r.Format {
	case "json":
		return []string{jsonOf([]Fields{r.fields()}, "  ")}
	case "yaml":
		return []string{yaml([]Fields{r.fields()}, "")[1:]}
	case "xml":
		return []string{`<explain xmlns="http://www.postgresql.org/2009/explain">` + xml(Fields{{"Query", r.fields()}}, "") + "</explain>"}
	}
	lines := append(r.text(r.Plan, ""), r.More.lines("", "")...)
	planning, serialization, execution := r.summary()
	lines = append(lines, planning.lines("", " ms")...)
	if serialization != nil && r.Timing {
		lines = append(lines, fmt.Sprintf("Serialization: time=%v ms  output=%vkB  format=%v", serialization.values()...))
	} else if serialization != nil {
		lines = append(lines, fmt.Sprintf("Serialization: output=%vkB  format=%v", serialization.values()...))
	}
	return append(lines, execution.lines("", " ms")...)
}

func (all Fields) lines(indent, unit string) (lines []string) {
	for _, f := range all.given() {
		if list, ok := f.Value.([]string); ok {
			f.Value = strings.Join(list, ", ")
		}
		lines = append(lines, fmt.Sprintf("%s%s: %v%s", indent, f.Name, f.Value, unit))
	}
	return lines
}

// counts writes the fields that are not 0 by the last words of their names: " inserted=1 updated=2".
func (all Fields) counts() (text string) {
	for _, f := range all {
		if f.Value != int64(0) {
			text += fmt.Sprintf(" %s=%v", strings.ToLower(f.Name[strings.LastIndex(f.Name, " ")+1:]), f.Value)
		}
	}
	return text
}

// given leaves out those that are empty.
func (all Fields) given() Fields {
	return slices.DeleteFunc(slices.Clone(all), func(f Field) bool {
		list, ok := f.Value.([]string)
		return f.Value == "" || ok && list == nil
	})
}

func (all Fields) values() (values []any) {
	for _, f := range all {
		values = append(values, f.Value)
	}
	return values
}

func number(f float64, digits int) json.Number {
	return json.Number(strconv.FormatFloat(min(f, 1e18), 'f', digits, 64))
}

func milliseconds(d time.Duration, loops float64) json.Number {
	return number(1000*d.Seconds()/max(loops, 1), 3)
}

// summary returns what follows the plan. A part that the options do not ask for is nil.
func (r Report) summary() (planning, serialization, execution Fields) {
	if r.Summary {
		planning = Fields{{"Planning Time", milliseconds(r.Run.Planning, 1)}}
	}
	if r.Serialize != "" && r.Timing {
		serialization = Fields{{"Time", milliseconds(r.Run.Serializing, 1)}}
	}
	if r.Serialize != "" {
		serialization = append(serialization, Field{"Output Volume", (r.Run.Output + 1023) / 1024}, Field{"Format", r.Serialize})
	}
	if r.Summary && r.Analyze {
		execution = Fields{{"Execution Time", milliseconds(r.Run.Took, 1)}}
	}
	return planning, serialization, execution
}

// Run is what was measured of a whole statement.
type Run struct {
	Rows           int64
	Planning, Took time.Duration
	Serializing    time.Duration // the part of Took in which the rows were encoded
	Output         int64         // the bytes of the encoded rows
}

// figures are those of a node that are shown.
type figures struct{ costs, times, rows, tuples, removed, sort, storage, buffers Fields }

func (r Report) figures(n *Node) (f figures) {
	if r.Costs {
		f.costs = Fields{{"Startup Cost", number(n.startup*costOfRow, 2)}, {"Total Cost", number(n.cost*costOfRow, 2)}, {"Plan Rows", number(n.shownRows(), 0)}, {"Plan Width", n.Width}}
	}
	c := n.Counters
	if c == nil {
		return f
	}
	loops := float64(c.Loops)
	each := func(rows int64) json.Number { return number(float64(rows)/max(loops, 1), 0) }
	decimals := 0
	if r.Detailed {
		decimals = 2
	}
	f.rows = Fields{{"Actual Rows", number(float64(c.Rows)/max(loops, 1), decimals)}, {"Actual Loops", number(loops, 0)}}
	if r.Timing {
		f.times = Fields{{"Actual Startup Time", milliseconds(c.Startup, loops)}, {"Actual Total Time", milliseconds(c.Total, loops)}}
	}
	if n.Operation == "Merge" {
		f.tuples = Fields{
			{"Tuples Inserted", c.Inserted},
			{"Tuples Updated", c.Updated},
			{"Tuples Deleted", c.Deleted},
			{"Tuples Skipped", c.Given - c.Inserted - c.Updated - c.Deleted},
		}
	}
	if rows := c.RemovedByJoin.Load(); rows > 0 {
		f.removed = Fields{{"Rows Removed by Join Filter", each(rows)}}
	}
	if n.Type == "Gather" {
		f.removed = append(f.removed, Field{"Workers Launched", c.Workers})
	}
	if rows := c.Removed.Load(); rows > 0 {
		f.removed = append(f.removed, Field{"Rows Removed by Filter", each(rows)})
	}
	if n.Type == "Index Only Scan" {
		f.removed = append(f.removed, Field{"Heap Fetches", 0}) // an index has only rows that its snapshot sees
	}
	if n.Index != "" && r.Detailed {
		f.removed = append(f.removed, Field{"Index Searches", c.Searches})
	}
	if c.Loops > 0 && strings.HasSuffix(n.Type, "Sort") {
		method, space := "quicksort", "Memory"
		if c.Spilled {
			method, space = "external merge", "Disk"
		} else if c.Bounded {
			method = "top-N heapsort"
		}
		f.sort = Fields{{"Sort Method", method}, {"Sort Space Used", (c.Bytes + 1023) / 1024}, {"Sort Space Type", space}}
	} else if r.Detailed && c.Loops > 0 && (n.Type == "Materialize" || n.Type == "WindowAgg") {
		f.storage = Fields{{"Storage", map[bool]string{true: "Disk", false: "Memory"}[c.Spilled]}, {"Maximum Storage", (c.Bytes + 1023) / 1024}}
	} else if c.Spilled {
		f.removed = append(f.removed, Field{"Storage", "Disk"})
	}
	if r.Buffers && c.Hits+c.Reads > 0 {
		f.buffers = Fields{{"Shared Hit Blocks", c.Hits}, {"Shared Read Blocks", c.Reads}}
	}
	return f
}

// shownRows is the estimate of rows. Only a ModifyTable without RETURNING has none.
func (n *Node) shownRows() float64 {
	if n.Operation != "" {
		return n.rows
	}
	return max(n.rows, 1)
}

func (n *Node) title() string {
	title := strings.TrimSpace(n.Stage + " " + cmp.Or(n.Operation, n.Type) + " " + n.Command)
	if n.Parallel {
		title = "Parallel " + title
	}
	if n.Backward {
		title += " Backward"
	}
	if n.Join != "" && n.Join != "Inner" {
		title = strings.TrimSuffix(title, " Join") + " " + n.Join + " Join"
	}
	if n.Type == "Bitmap Index Scan" && n.Index != "" {
		title += " on " + catalog.QuoteIdent(n.Index)
	} else if n.Index != "" {
		title += " using " + catalog.QuoteIdent(n.Index)
	}
	return title + n.target()
}

// target names what a node reads or writes.
func (n *Node) target() string {
	on, text := cmp.Or(n.Relation, n.Function, n.CTE, n.Alias), " on "
	if on == "" {
		return ""
	} else if n.Schema != "" {
		text += catalog.QuoteIdent(n.Schema) + "."
	}
	if text += deparse.QuoteAlias(on); n.Alias != on && n.Alias != "" {
		text += " " + deparse.QuoteAlias(n.Alias)
	}
	return text
}

// details returns the lines of a node that are known without a run.
func (n *Node) details() Fields {
	if removed := len(n.Plans) - len(n.Inputs()); removed > 0 {
		return append(slices.Clip(n.Details), Field{"Subplans Removed", removed})
	}
	return n.Details
}

func (r Report) text(n *Node, lead string) []string {
	head, indent, f := lead+n.title(), strings.Repeat(" ", len(lead)+2), r.figures(n)
	if f.costs != nil {
		head += fmt.Sprintf("  (cost=%v..%v rows=%v width=%v)", f.costs.values()...)
	}
	switch {
	case n.Counters == nil:
	case n.Counters.Loops == 0:
		head += " (never executed)"
	case f.times != nil:
		head += fmt.Sprintf(" (actual time=%v..%v rows=%v loops=%v)", append(f.times, f.rows...).values()...)
	default:
		head += fmt.Sprintf(" (actual rows=%v loops=%v)", f.rows.values()...)
	}
	lines := []string{head}
	if n.Disabled && r.Detailed {
		lines = append(lines, indent+"Disabled: true")
	}
	lines = append(lines, slices.Concat(n.details(), f.removed).lines(indent, "")...)
	if f.sort != nil {
		lines = append(lines, indent+fmt.Sprintf("Sort Method: %[1]v  %[3]v: %[2]vkB", f.sort.values()...))
	}
	if f.storage != nil {
		lines = append(lines, indent+fmt.Sprintf("Storage: %v  Maximum Storage: %vkB", f.storage.values()...))
	}
	for _, table := range n.Targets {
		lines = append(lines, indent+n.Operation+table.target())
	}
	if counts := f.tuples.counts(); counts != "" {
		lines = append(lines, indent+"Tuples:"+counts)
	}
	if f.buffers != nil {
		lines = append(lines, indent+fmt.Sprintf("Buffers: shared hit=%v read=%v", f.buffers.values()...))
	}
	for _, below := range n.below() {
		if below.Name != "" {
			lines = append(append(lines, indent+below.Name), r.text(below, indent+"  ->  ")...)
		} else {
			lines = append(lines, r.text(below, indent+"->  ")...)
		}
	}
	return lines
}

// below returns the plans under a node in PostgreSQL's order: its InitPlans, its inputs, and its SubPlans.
func (n *Node) below() []*Node {
	of := func(relationship string) []*Node {
		return slices.DeleteFunc(slices.Clone(n.SubPlans), func(sub *Node) bool { return sub.Relationship != relationship })
	}
	return slices.Concat(of("InitPlan"), n.Inputs(), of("SubPlan"))
}

// relationshipOf tells what a plan is to the node above it.
func (n *Node) relationshipOf(below *Node) string {
	switch {
	case below.Relationship != "":
		return below.Relationship
	case strings.HasSuffix(n.Type, "Append") || n.Type == "BitmapOr":
		return "Member"
	case n.Type == "Subquery Scan":
		return "Subquery"
	case below == n.Plans[0]:
		return "Outer"
	}
	return "Inner"
}

func (r Report) fields() Fields {
	planning, serialization, execution := r.summary()
	if serialization != nil {
		serialization = Fields{{"Serialization", serialization}}
	}
	return slices.Concat(Fields{{"Plan", r.node(r.Plan, "")}}, r.More, planning, serialization, execution)
}

var strategies = map[string]string{"Aggregate": "Plain", "GroupAggregate": "Sorted", "HashAggregate": "Hashed"}

func (r Report) node(n *Node, relationship string) Fields {
	direction := ""
	if n.Backward {
		direction = "Backward"
	} else if strings.HasPrefix(n.Type, "Index") {
		direction = "Forward"
	}
	f, all := r.figures(n), Fields{
		{"Node Type", n.Type},
		{"Strategy", strategies[n.Type]},
		{"Partial Mode", n.Stage},
		{"Operation", n.Operation},
		{"Parent Relationship", relationship},
		{"Subplan Name", n.Name},
		{"Parallel Aware", n.Parallel},
		{"Async Capable", false},
		{"Join Type", n.Join},
		{"Command", n.Command},
		{"Scan Direction", direction},
		{"Index Name", n.Index},
		{"Relation Name", n.Relation},
		{strings.TrimSuffix(n.Type, " Scan") + " Name", n.Function},
		{"CTE Name", n.CTE},
		{"Schema", n.Schema},
		{"Alias", n.Alias},
	}
	if strategies[n.Type] != "" {
		all[0].Value = "Aggregate"
	}
	if n.Type == "HashSetOp" {
		all[0].Value, all[1].Value = "SetOp", "Hashed"
	}
	if all = slices.Concat(all, f.costs, f.times, f.rows); r.Detailed {
		all = append(all, Field{"Disabled", n.Disabled})
	}
	all = slices.Concat(all, n.details(), f.tuples, f.removed, f.sort, f.storage, f.buffers).given()
	var targets []Fields
	for _, table := range n.Targets {
		targets = append(targets, Fields{{"Relation Name", table.Relation}, {"Schema", table.Schema}, {"Alias", table.Alias}}.given())
	}
	if targets != nil {
		all = append(all, Field{"Target Tables", targets})
	}
	var plans []Fields
	for _, below := range n.below() {
		plans = append(plans, r.node(below, n.relationshipOf(below)))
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
		members = append(members, jsonOf(f.Name, "")+":"+jsonOf(f.Value, ""))
	}
	return []byte("{" + strings.Join(members, ",") + "}"), nil
}

func jsonOf(v any, indent string) string {
	var text strings.Builder
	e := json.NewEncoder(&text)
	e.SetEscapeHTML(false)
	e.SetIndent("", indent)
	_ = e.Encode(v) // texts and numbers
	return strings.TrimSpace(text.String())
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
		return jsonOf(v, "")
	}
	return text
}

func xml(value any, indent string) (text string) {
	all, ok := value.(Fields)
	if plans, many := value.([]Fields); many {
		for _, plan := range plans {
			all = append(all, Field{"Plan", plan})
		}
	} else if items, many := value.([]string); many {
		for _, item := range items {
			all = append(all, Field{"Item", item})
		}
	} else if !ok {
		return html.EscapeString(fmt.Sprint(value))
	}
	for _, f := range all {
		text += fmt.Sprintf("\n%s  <%s>%s</%[2]s>", indent, strings.ReplaceAll(f.Name, " ", "-"), xml(f.Value, indent+"  "))
	}
	return text + "\n" + indent
}
