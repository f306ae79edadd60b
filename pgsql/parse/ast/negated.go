package ast

import (
	"math"
	"strconv"
	"strings"
)

// Negated folds minus signs into a numeric literal, as PostgreSQL's grammar does
// (doNegate); nil where x is no such literal.
func Negated(x Expr) *Const {
	e, ok := x.(*UnaryExpr)
	if !ok || !e.Op.Is("-") {
		return nil
	}
	c, ok := e.X.(*Const)
	if !ok {
		if c = Negated(e.X); c == nil {
			return nil
		}
	}
	n := *c
	switch c.Kind {
	case ConstInt4, ConstInt8:
		if c.Int == math.MinInt64 {
			return nil
		}
		n.Int, n.Kind = -c.Int, ConstInt8
		if n.Int == int64(int32(n.Int)) {
			n.Kind = ConstInt4
		}
	case ConstNumeric:
		if digits, ok := strings.CutPrefix(c.Text, "-"); ok {
			n.Text = digits
		} else {
			n.Text = "-" + c.Text
		}
		if v, err := strconv.ParseInt(n.Text, 10, 64); err == nil {
			n.Kind, n.Int = ConstInt8, v
		}
	default:
		return nil
	}
	return &n
}
