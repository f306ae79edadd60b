package planner

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/planner/explain"
	"polyreme/pgsql/tree"
)

// This file completes what EXPLAIN shows of a plan when all its steps are built.

// complete names the tables of a plan, and prints what its steps have noted. columns are the slots of its result.
func (s *showing) complete(top *explain.Node, columns []expr.Slot) {
	liftInitPlans(top)
	s.nameTables(top)
	if s.print(top, columns, true); s.Detailed {
		mergeSetOps(top)
	}
}

// liftInitPlans moves the sub-queries that run once to the top of the plan or the sub-query that they are in, where PostgreSQL has them.
func liftInitPlans(top *explain.Node) {
	var lifted []*explain.Node
	var visit func(n *explain.Node)
	visit = func(n *explain.Node) {
		for _, sub := range n.SubPlans {
			liftInitPlans(sub)
		}
		once, others := split(n.SubPlans, func(sub *explain.Node) bool { return sub.Relationship == "InitPlan" })
		lifted, n.SubPlans = append(lifted, once...), others
		for _, in := range n.Plans {
			if visit(in); in.Pruned {
				n.SubPlans, in.SubPlans = append(n.SubPlans, in.SubPlans...), nil
			}
		}
	}
	visit(top)
	slices.SortStableFunc(lifted, func(a, b *explain.Node) int { return cmp.Compare(a.Number, b.Number) })
	top.SubPlans = append(lifted, top.SubPlans...)
}

// labelled is a step that has a label.
type labelled struct {
	node *explain.Node
	*notes
	plan int // 0 in the main plan; the sub-queries count from 1
	// member is 1 for the scan of a partition or a child under a step for the whole table, and else 0.
	member int
}

// labelledSteps returns the steps that need a name, in the order in which they choose one.
func (s *showing) labelledSteps(top *explain.Node) (all []labelled) {
	plans, wholes := []*explain.Node{top}, map[*label]bool{}
	var visit func(n *explain.Node, plan int)
	visit = func(n *explain.Node, plan int) {
		if of := s.steps[n]; of != nil && of.label != nil {
			step := labelled{node: n, notes: of, plan: plan}
			if wholes[of.label] && !of.whole && n.Type != "Bitmap Index Scan" {
				step.member = 1
			}
			all, wholes[of.label] = append(all, step), wholes[of.label] || of.whole
		}
		plans = append(plans, n.SubPlans...)
		for _, in := range n.Inputs() {
			visit(in, plan)
		}
	}
	for plan := 0; plan < len(plans); plan++ {
		visit(plans[plan], plan)
	}
	slices.SortStableFunc(all, func(a, b labelled) int {
		return cmp.Or(a.plan-b.plan, a.member-b.member, a.label.depth-b.label.depth, a.label.number-b.label.number)
	})
	return all
}

// nameTables gives each scan an alias that no other has. A ModifyTable learns which partitions or children it writes.
func (s *showing) nameTables(top *explain.Node) {
	taken, wanted, writers := aliases{}, map[*label]string{}, map[*label]*explain.Node{}
	for _, step := range s.labelledSteps(top) {
		entry := step.label.entry
		if _, named := wanted[step.label]; !named {
			wanted[step.label], entry.Alias = entry.Alias, taken.take(entry.Alias)
		}
		if step.member == 1 {
			step.node.Alias = taken.take(wanted[step.label])
		} else if !strings.HasSuffix(step.node.Type, "Append") && step.node.Type != "Bitmap Index Scan" {
			step.node.Alias = entry.Alias
		}
		if writer := writers[step.label]; writer != nil && step.member == 1 {
			writer.Targets = append(writer.Targets, step.node)
		} else if step.node.Operation != "" {
			writers[step.label] = step.node
		}
	}
}

// aliases has those that are taken, each with the last number that was put after it.
type aliases map[string]int

// nameBytesMax is the length at which PostgreSQL cuts off a name.
const nameBytesMax = 63

// take returns a name, with a number if it is taken.
func (a aliases) take(name string) string {
	for free := name; ; {
		if _, taken := a[free]; !taken {
			a[free] = 0
			return free
		}
		a[name]++
		suffix := "_" + strconv.Itoa(a[name])
		free = strings.ToValidUTF8(name[:min(len(name), nameBytesMax-len(suffix))], "") + suffix
	}
}

// lineOrder has the titles of the lines with expressions.
var lineOrder = []string{
	"Function Call", "Table Function Call", "Sort Key", "Presorted Key", "Group Key", "Cache Key", "Hash Cond", "Merge Cond", "Index Cond", "Order By", "Recheck Cond", "Run Condition", "One-Time Filter",
	"Join Filter", "Conflict Filter", "Filter",
}

// print adds the lines with expressions to a step and to those below it. wanted are the slots that the steps above read, or at the
// top of a plan its result.
func (s *showing) print(n *explain.Node, wanted []expr.Slot, top bool) {
	of := cmp.Or(s.steps[n], &notes{})
	printed := func(x tree.Expr, qualified bool) string {
		return s.Show(x, func(r *tree.Entry) string { return s.qualifier(n, of, r, qualified) })
	}
	text := func(x tree.Expr) string { return printed(x, s.Verbose || n.Type == "Subquery Scan") }
	var outputs []string
	for _, slot := range wanted {
		if at := slices.IndexFunc(of.outputs, func(o output) bool { return o.slot == slot }); at >= 0 && !strings.HasSuffix(n.Type, "Append") {
			if output := printed(of.outputs[at].x, s.entries > 1); top || !slices.Contains(outputs, output) {
				outputs = append(outputs, output)
			}
		}
	}
	if outputs != nil {
		n.Details = slices.Insert(n.Details, 0, explain.Field{Name: "Output", Value: outputs})
	}
	if of.window != nil {
		n.Details = append(n.Details, explain.Field{Name: "Window", Value: text(of.window)})
	}
	for _, title := range lineOrder {
		var texts []string
		for _, k := range of.keys[title] {
			texts = append(texts, text(k.x)+k.direction)
		}
		if texts != nil {
			n.Details = append(n.Details, explain.Field{Name: title, Value: texts})
		}
		if list := of.conditions[title]; len(list) > 0 {
			n.Details = append(n.Details, explain.Field{Name: title, Value: text(conjunction(list))})
		}
	}
	below := append(slices.Clip(wanted), of.reads.Without(expr.SlotsOf(wanted...)).List()...)
	for _, in := range n.Plans {
		s.print(in, below, false)
	}
	for _, sub := range n.SubPlans {
		s.print(sub, cmp.Or(s.steps[sub], &notes{}).results, true)
	}
}

func conjunction(list []shownCondition) tree.Expr {
	all := &tree.Bool{Base: tree.TypedBool(-1), Kind: tree.And}
	for _, c := range list {
		all.Args = append(all.Args, c.x)
	}
	if len(list) == 1 {
		return all.Args[0]
	}
	return all
}

// qualifier returns what the columns of an entry are qualified with in a line of a step, or "". In a line that is not qualified, only
// the columns of other entries are, and only if the statement has several.
func (s *showing) qualifier(n *explain.Node, of *notes, r *tree.Entry, qualified bool) string {
	scans := of.label != nil && !of.whole && n.Operation == ""
	switch own := scans && of.label.entry == r; {
	case own && qualified && n.Alias != "":
		return n.Alias
	case !qualified && (own || !scans && s.entries <= 1):
		return ""
	}
	return r.Alias
}

// mergeSetOps shows a SetOp, the hash table that counts its rows and the Append of its two sides as the one operator that PostgreSQL 18 has.
func mergeSetOps(n *explain.Node) {
	if n.Type == "SetOp" && n.Plans[0].Type == "HashAggregate" && n.Plans[0].SubPlans == nil {
		if sides := n.Plans[0].Plans[0]; sides.Type == "Append" && len(sides.Plans) == 2 && sides.SubPlans == nil {
			n.Type, n.Disabled, n.Plans = "HashSetOp", n.Plans[0].Disabled, sides.Plans
		}
	}
	for _, below := range slices.Concat(n.Plans, n.SubPlans) {
		mergeSetOps(below)
	}
}
