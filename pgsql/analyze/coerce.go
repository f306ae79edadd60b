package analyze

import (
	"bytes"
	"cmp"
	"slices"

	"polyreme/pgsql/analyze/typeconv"
	"polyreme/pgsql/builtin"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// CoerceTo converts x to the type target for the context, or raises the error
// that a caller with an implicit need would give. ok is false where there is no
// way.
func (b *Analyzer) CoerceTo(x tree.Expr, target types.OID, typmod int32, ctx typeconv.Context, pos int) (tree.Expr, bool) {
	source := x.Type()
	if source != types.UnknownOID && !typeconv.CanCoerce([]types.OID{source}, []types.OID{target}, ctx) &&
		b.names.DeclaredCast(tree.RowType(x), target, ctx) == nil && !b.names.Catalog.Extends(source, target) {
		return nil, false
	}
	x = b.coerceType(x, target, typmod, ctx, pos)
	return b.coerceTypmod(x, typmod, ctx, pos), true
}

// coerceType is PostgreSQL's coerce_type: x, known to be coercible, becomes
// target. The typmod is used only for literals of types that need it on input.
func (b *Analyzer) coerceType(x tree.Expr, target types.OID, typmod int32, ctx typeconv.Context, pos int) tree.Expr {
	source := x.Type()
	if source == target || target == types.AnyOID || typeconv.IsPolymorphic(target) && !(source == types.UnknownOID) {
		return x
	}
	if typeconv.IsPolymorphic(target) {
		return x
	}
	if k := b.names.DeclaredCast(tree.RowType(x), target, ctx); k != nil {
		return b.declaredCast(k, x, typmod, ctx)
	}
	if b.names.Catalog.Extends(source, target) {
		return b.toAncestor(x, target, ctx)
	}
	if row, ok := x.(*tree.Row); ok && target == types.RecordOID {
		return x
	} else if ok && types.IsComposite(target) && row.Column == nil && row.Entry == nil {
		return b.toComposite(row, target, ctx, pos)
	}
	tested := tree.RowType(x) == target
	y := b.coerceValue(x, target, typmod, ctx, pos)
	if !types.IsComposite(cmp.Or(types.ElemOf(target), target)) {
		return y
	}
	if b.names.UseType(target); tree.IsNull(y) || tested {
		return y
	}
	return b.checkedAs(y, 0)
}

// coerceValue is coerceType by input or by a built-in cast.
func (b *Analyzer) coerceValue(x tree.Expr, target types.OID, typmod int32, ctx typeconv.Context, pos int) tree.Expr {
	source := x.Type()
	if p, ok := x.(*tree.Param); ok && source == types.UnknownOID {
		return b.fixParam(p, target, pos)
	}
	b.permitCast(source, target)
	if c, ok := x.(*tree.Const); ok {
		if folded := b.foldConst(c, target, typmod, ctx, pos); folded != nil {
			return folded
		}
	}
	if source == types.UnknownOID {
		// A NULL or a query's column of unknown type: text input.
		source = types.TextOID
		ctx = typeconv.Explicit
	}
	if l, ok := x.(*tree.Array); ok && ctx == typeconv.Explicit {
		if y := b.recastArray(l, target, typmod, pos); y != nil {
			return y
		}
	}
	return b.convert(x, source, target, typeconv.ConversionTypmod(source, target, typmod), ctx)
}

// permitCast asks for the privilege on the function of a built-in cast, or of that between the elements of two arrays.
func (b *Analyzer) permitCast(source, target types.OID) {
	if !b.names.Restricted() {
		return
	}
	if from, to := types.ElemOf(source), types.ElemOf(target); from != 0 && to != 0 {
		source, target = from, to
	}
	if k := types.CastLookup(source, target); k != nil && k.Method == 'f' && source != target {
		b.names.MayExecute(uint32(k.Func))
	}
}

// convert wraps x into the conversion from source to target.
func (b *Analyzer) convert(x tree.Expr, source, target types.OID, typmod int32, ctx typeconv.Context) tree.Expr {
	if typeconv.FindPathway(target, source, ctx) == typeconv.PathNone {
		b.failf(x.Position(), pgerr.CannotCoerce, "cannot cast type %s to %s", b.names.TypeText(source), b.names.TypeText(target))
	}
	cast := &tree.Cast{
		Base: tree.Typed(target, typmod, x.Position()), X: x, Length: typmod >= 0,
		Explicit: ctx == typeconv.Explicit, Implicit: ctx != typeconv.Explicit,
	}
	if types.SameStorage(source, target) || b.unchanged(x, source, target) {
		return cast
	}
	if e := typeconv.ElemOf(source); e != 0 && e == typeconv.ElemOf(target) {
		return cast
	}
	cast.Run = true
	b.checkCast(source, target, cast.Pos)
	return cast
}

// unchanged tells whether x is a constant whose value is stored as the same one of target.
func (b *Analyzer) unchanged(x tree.Expr, source, target types.OID) bool {
	c, ok := x.(*tree.Const)
	if !ok || c.Val.Kind != types.Int {
		return ok && c.Val.IsNull()
	}
	v, err := types.Cast(source, target, -1, c.Val, true, b.names.CastEnv(source, target))
	return err == nil && v.Kind == types.Int && v.Int64() == c.Val.Int64()
}

// checkCast raises 0A000 for a conversion that cannot be emitted.
func (b *Analyzer) checkCast(source, target types.OID, pos int) {
	if _, ok := builtin.CastSQL(source, target, -1, true, ""); !ok {
		b.fail(pos, pgerr.Unsupported("cast from %s to %s is not supported", b.names.TypeText(source), b.names.TypeText(target)))
	}
}

// coerceTypmod applies the length coercion of x's type, as coerce_type_typmod.
func (b *Analyzer) coerceTypmod(x tree.Expr, typmod int32, ctx typeconv.Context, pos int) tree.Expr {
	if ctx == typeconv.Assignment && x.Mod() >= 0 && types.StoresBlanks(x.Type(), typmod) { // The value has to know its blanks from now on.
		return &tree.Cast{Base: tree.Typed(x.Type(), typmod, x.Position()), X: x, Implicit: true}
	}
	if typmod < 0 || x.Mod() == typmod {
		return x
	}
	oid := x.Type()
	if !typeconv.HasLengthCoercion(oid) {
		return x
	}
	if c, ok := x.(*tree.Const); ok {
		v, err := c.Val, error(nil)
		if !v.IsNull() {
			v, err = types.Cast(oid, oid, typmod, v, ctx == typeconv.Explicit, b.names.CastEnv(oid, oid))
		}
		if err == nil {
			fitted := &tree.Const{Base: tree.Typed(oid, typmod, c.Pos), Val: v.Clone()}
			if c.Folded != nil {
				fitted.Folded = new(*c.Folded)
				fitted.Folded.Typmod, fitted.Folded.Length = typmod, true
			}
			return fitted
		}
		// The error is one of execution.
	}
	if _, ok := builtin.CastSQL(oid, oid, typmod, ctx == typeconv.Explicit, ""); !ok {
		b.fail(pos, pgerr.Unsupported("type modifier of %s is not supported", b.names.FullTypeText(oid, typmod)))
	}
	return &tree.Cast{Base: tree.Typed(oid, typmod, x.Position()), X: x, Run: true, Length: true, Explicit: ctx == typeconv.Explicit, Implicit: ctx != typeconv.Explicit}
}

// Literal is a quoted constant, and what it was read as.
type Literal struct {
	Text  string
	Value tree.Const
}

// foldConst converts a constant at plan time; nil means that it must be done
// at run time.
func (b *Analyzer) foldConst(c *tree.Const, target types.OID, typmod int32, ctx typeconv.Context, pos int) tree.Expr {
	as := tree.Typed(target, -1, c.Pos)
	fold := func(v types.Value, shown bool) tree.Expr {
		folded := &tree.Const{Base: as, Val: v.Clone()}
		if shown {
			folded.Folded = &tree.Cast{Base: as, X: c, Length: as.Typmod >= 0, Explicit: ctx == typeconv.Explicit, Implicit: ctx != typeconv.Explicit}
		}
		return folded
	}
	if c.Val.IsNull() {
		return fold(c.Val, c.OID != types.UnknownOID)
	}
	if c.OID == types.UnknownOID {
		if typeconv.DependsOnTime(target, c.Val.Bytes) {
			return nil
		}
		b.names.CheckImplemented(target, c.Pos)
		mod := int32(-1)
		if target == types.IntervalOID {
			mod = typmod
		}
		v, err := types.ParseText(target, mod, c.Val.Bytes, b.names.InputEnv(target))
		if err == nil && target == types.JsonpathOID && b.sent && b.names.Views == 0 {
			err = builtin.CheckPatterns(v)
		}
		b.names.Check(c.Pos, err)
		b.names.BindConstant(c.Pos, c.Val.Bytes, target, v)
		if b.names.Options.Spelled != nil {
			b.Literals = append(b.Literals, Literal{string(c.Val.Bytes), tree.Const{Base: as, Val: v.Clone()}})
		}
		if len(v.Bytes) > 0 && bytes.Equal(v.Bytes, c.Val.Bytes) { // a long text needs no second copy
			v.Bytes = slices.Clip(c.Val.Bytes)
			return &tree.Const{Base: as, Val: v}
		}
		return &tree.Const{Base: as, Val: v.Clone()}
	}
	switch typeconv.FindPathway(target, c.OID, ctx) {
	case typeconv.PathNone:
		return nil
	case typeconv.PathRelabel:
		if typeconv.Category(target) != 'S' {
			return nil // the cast costs nothing, and a view shows it
		}
	}
	if !typeconv.Foldable(c.OID) || types.IsTextSearchName(cmp.Or(types.ElemOf(c.OID), c.OID)) || !typeconv.Foldable(target) || typeconv.DependsOnTime(target, c.Val.Bytes) {
		return nil
	}
	if (b.forCatalog || b.prints) && typeconv.DependsOnSettings(c.OID, target) {
		return nil
	}
	as.Typmod = typeconv.ConversionTypmod(c.OID, target, typmod)
	v, err := types.Cast(c.OID, target, as.Typmod, c.Val, ctx == typeconv.Explicit, b.names.CastEnv(c.OID, target))
	if err != nil {
		return nil // an error of execution
	}
	return fold(v, typeconv.Category(c.OID) == 'N')
}

// recastArray converts ARRAY[…]::t[] element by element, as PostgreSQL does, so
// that unknown literals take the target's type.
func (b *Analyzer) recastArray(l *tree.Array, target types.OID, typmod int32, pos int) tree.Expr {
	elem := typeconv.Elem(target)
	if elem == 0 || l.Nested {
		return nil
	}
	out := &tree.Array{Base: tree.Typed(target, -1, l.Pos), Elem: elem}
	for _, e := range l.Elems {
		y, ok := b.CoerceTo(e, elem, typmod, typeconv.Explicit, pos)
		if !ok {
			return nil
		}
		out.Elems = append(out.Elems, y)
	}
	return out
}

// CoerceBool makes x boolean for WHERE and its kin, or raises 42804.
func (b *Analyzer) CoerceBool(x tree.Expr, construct string) tree.Expr {
	if x.Type() == types.BoolOID {
		return x
	}
	y, ok := b.CoerceTo(x, types.BoolOID, -1, typeconv.Assignment, x.Position())
	if !ok {
		b.failf(x.Position(), pgerr.DatatypeMismatch, "argument of %s must be type boolean, not type %s", construct, b.names.TypeText(x.Type()))
	}
	return y
}

// coerceSpecific makes x of the wanted type, or raises 42804.
func (b *Analyzer) coerceSpecific(x tree.Expr, oid types.OID, construct string) tree.Expr {
	if x.Type() == oid {
		return x
	}
	y, ok := b.CoerceTo(x, oid, -1, typeconv.Assignment, x.Position())
	if !ok {
		b.failf(x.Position(), pgerr.DatatypeMismatch, "argument of %s must be type %s, not type %s", construct,
			b.names.TypeText(oid), b.names.TypeText(x.Type()))
	}
	return y
}

// commonType is PostgreSQL's select_common_type. context names the construct
// for the error; an empty one yields 0 where the types do not match.
func (b *Analyzer) commonType(xs []tree.Expr, context string) types.OID {
	first := xs[0].Type()
	if first != types.UnknownOID {
		same := true
		for _, x := range xs[1:] {
			if x.Type() != first {
				same = false
				break
			}
		}
		if same {
			return first
		}
	}
	best, bestExpr := first, xs[0]
	cat, pref := typeconv.Category(best), typeconv.Preferred(typeconv.Category(best), best)
	for _, x := range xs[1:] {
		t := x.Type()
		if t == types.UnknownOID || t == best || t == types.RecordOID && types.IsComposite(best) {
			continue
		}
		switch {
		case best == types.UnknownOID, best == types.RecordOID && types.IsComposite(t):
			best, bestExpr, cat = t, x, typeconv.Category(t)
			pref = typeconv.Preferred(cat, t)
		case typeconv.Category(t) != cat:
			if context == "" {
				return 0
			}
			b.failf(x.Position(), pgerr.DatatypeMismatch, "%s types %s and %s cannot be matched", context,
				b.names.TypeText(bestExpr.Type()), b.names.TypeText(t))
		case !pref && typeconv.CanCoerce([]types.OID{best}, []types.OID{t}, typeconv.Implicit) && !typeconv.CanCoerce([]types.OID{t}, []types.OID{best}, typeconv.Implicit):
			best, bestExpr = t, x
			pref = typeconv.Preferred(cat, t)
		}
	}
	if best == types.UnknownOID {
		best = types.TextOID
	}
	return best
}

// coerceCommon makes x of the type that CommonType chose.
func (b *Analyzer) coerceCommon(x tree.Expr, oid types.OID, context string) tree.Expr {
	if x.Type() == oid {
		return x
	}
	y, ok := b.CoerceTo(x, oid, -1, typeconv.Implicit, x.Position())
	if !ok {
		b.failf(x.Position(), pgerr.CannotCoerce, "%s could not convert type %s to %s", context,
			b.names.TypeText(x.Type()), b.names.TypeText(oid))
	}
	return y
}

// ResolveUnknown makes an output column of unknown type text.
func (b *Analyzer) ResolveUnknown(x tree.Expr) tree.Expr {
	if x.Type() != types.UnknownOID {
		return x
	}
	return b.coerceType(x, types.TextOID, -1, typeconv.Implicit, x.Position())
}
