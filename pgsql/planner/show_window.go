package planner

import (
	"slices"
	"strconv"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/exec/expr"
	"polyreme/pgsql/parse/ast"
	"polyreme/pgsql/tree"
)

// frameless are the window functions whose results do not depend on a frame.
var frameless = []string{"row_number", "rank", "dense_rank", "percent_rank", "cume_dist", "ntile"}

// windowText collects the line of a window: one more text than expressions.
type windowText struct {
	step  *step
	texts []string
	exprs []tree.Expr
	blank string // before the next clause
}

// showWindow notes the definition of a window. Its calls may have several frames, of which the line has the first.
func (s *step) showWindow(w *window, calls []*windowCall) {
	if s.shown == nil || !s.p.Explain.Detailed {
		return
	}
	name := w.name
	if name == "" {
		s.p.showing.windows++
		name = "w" + strconv.Itoa(s.p.showing.windows)
	}
	for _, c := range calls {
		s.p.showing.windowNames[c.over] = name
	}
	t := windowText{step: s, texts: []string{catalog.QuoteIdent(name) + " AS ("}}
	t.keys("PARTITION BY ", w.partition)
	t.keys("ORDER BY ", w.order)
	if at := slices.IndexFunc(calls, func(c *windowCall) bool { return !slices.Contains(frameless, c.name) }); at >= 0 {
		t.frame(calls[at])
	} else {
		t.write(t.blank + "ROWS UNBOUNDED PRECEDING")
	}
	t.write(")")
	s.notes().window = words(t.texts, t.exprs...)
}

func (t *windowText) write(text string) { t.texts[len(t.texts)-1] += text }

func (t *windowText) expr(x *expr.Expr) {
	t.exprs, t.texts = append(t.exprs, t.step.p.printable(x, t.step.notes().given)), append(t.texts, "")
}

func (t *windowText) keys(clause string, keys []sortKey) {
	before := t.blank + clause
	for _, k := range keys {
		t.write(before)
		t.expr(k.x)
		before, t.blank = ", ", " "
	}
}

func (t *windowText) frame(c *windowCall) {
	f := c.frame
	if f.Mode == ast.FrameRange && f.Bounds == [2]ast.BoundKind{ast.UnboundedPreceding, ast.CurrentRow} && f.Exclude == ast.ExcludeNoOthers {
		return
	}
	t.write(t.blank + map[ast.FrameMode]string{ast.FrameRange: "RANGE", ast.FrameRows: "ROWS", ast.FrameGroups: "GROUPS"}[f.Mode])
	for i, before := range [...]string{" BETWEEN ", " AND "} {
		if t.write(before); c.offsets[i] != nil {
			t.expr(c.offsets[i])
		}
		t.write(map[ast.BoundKind]string{
			ast.UnboundedPreceding: "UNBOUNDED PRECEDING", ast.UnboundedFollowing: "UNBOUNDED FOLLOWING", ast.CurrentRow: "CURRENT ROW",
			ast.OffsetPreceding: " PRECEDING", ast.OffsetFollowing: " FOLLOWING",
		}[f.Bounds[i]])
	}
	t.write([...]string{"", " EXCLUDE CURRENT ROW", " EXCLUDE GROUP", " EXCLUDE TIES"}[f.Exclude])
}
