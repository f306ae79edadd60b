package analyze

import (
	"slices"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/tree"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// HashedKey returns the key of a row with a hash in the place of each column that has a user-defined operator class.
// It is nil if no column has one.
func (a *Analyzer) HashedKey(k *catalog.PartitionKey, key []tree.Expr) []tree.Expr {
	functions := a.names.Catalog.HashFunctions(k)
	if functions == nil {
		return nil
	}
	key = slices.Clone(key)
	for i, function := range functions {
		if function != 0 {
			hash := a.seededHash(function, key[i])
			key[i] = &tree.Template{Base: tree.Typed(types.HashedOID, -1, -1), SQL: "$1", Args: []tree.Expr{hash}, Checks: true}
		}
	}
	return key
}

func (a *Analyzer) seededHash(function uint32, x tree.Expr) tree.Expr {
	seed := &tree.Const{Base: tree.Typed(types.Int8OID, -1, -1), Val: types.IntValue(types.PartitionSeed)}
	return a.callOf(function, []tree.Expr{x, seed}, -1)
}

// InlinedHash is the planner's Config.Hashed. The statement does not make the call, so it has none of its effects.
func (a *Analyzer) InlinedHash(k *catalog.PartitionKey, column int, value tree.Expr) tree.Expr {
	defer a.names.Tentatively()()
	if call, is := a.seededHash(a.names.Catalog.HashFunctions(k)[column], value).(*tree.Call); is && (call.Body != nil || !call.Fn.Called()) {
		return call
	}
	return nil
}

// hashPartitionArgs is for a call of satisfies_hash_partition whose table is a constant. The function knows no catalog, since
// constraints call it. So its arguments are checked against the partition key here, and user-defined operator classes are applied.
func (a *Analyzer) hashPartitionArgs(call *tree.Call, checks bool) {
	oid, known := constantInteger(call.Args[0])
	if !known {
		return
	}
	r := a.names.Catalog.RelationByOID(uint32(oid))
	hashed := r != nil && r.Kind == catalog.KindTable && r.Key != nil && r.Key.Strategy == catalog.ByHash
	switch {
	case r == nil && checks:
		a.failf(-1, pgerr.InternalError, "could not open relation with OID %d", uint32(oid))
	case !hashed && checks:
		a.failf(-1, pgerr.InvalidParameterValue, "\"%s\" is not a hash partitioned table", r.Name)
	case !hashed || !hasValidBound(call):
		return
	}
	key := call.Args[3:]
	if call.Variadic {
		key = a.variadicKey(key[0])
	}
	if checks {
		a.checkHashKey(r, key, call.Variadic)
	}
	if len(key) != len(r.Key.Columns) {
		return
	}
	if own := a.HashedKey(r.Key, key); own != nil {
		key = own
	}
	call.Args, call.Variadic = append(call.Args[:3:3], key...), false
}

// hasValidBound is false where the function gives its answer, or its error, without a look at the key.
func hasValidBound(call *tree.Call) bool {
	modulus, hasModulus := constantInteger(call.Args[1])
	remainder, hasRemainder := constantInteger(call.Args[2])
	wrong := hasModulus && modulus <= 0 || hasRemainder && remainder < 0 || hasModulus && hasRemainder && remainder >= modulus
	return !wrong && !tree.IsNull(call.Args[1]) && !tree.IsNull(call.Args[2])
}

func constantInteger(x tree.Expr) (n int64, known bool) {
	if cast, ok := x.(*tree.Cast); ok && !cast.Run {
		x = cast.X
	}
	c, ok := x.(*tree.Const)
	if !ok || c.Val.Kind != types.Int {
		return 0, false
	}
	return c.Val.Int64(), true
}

// variadicKey returns the elements of an array that is given as a key.
func (a *Analyzer) variadicKey(x tree.Expr) []tree.Expr {
	array, ok := x.(*tree.Array)
	if !ok {
		a.fail(x.Position(), pgerr.Unsupported("this VARIADIC argument of satisfies_hash_partition is not supported").WithHint("Give each column of the key as an argument."))
	}
	return array.Elems
}

func (a *Analyzer) checkHashKey(r *catalog.Relation, key []tree.Expr, variadic bool) {
	if len(key) != len(r.Key.Columns) {
		a.failf(-1, pgerr.InvalidParameterValue, "number of partitioning columns (%d) does not match number of partition keys provided (%d)", len(r.Key.Columns), len(key))
	}
	quote := ""
	if variadic {
		quote = `"`
	}
	for i, text := range r.KeyTexts() {
		want, got := a.CatalogExpr(a.RelationScope(r), text).Type(), key[i].Type()
		if want != got && !(types.IsText(want) && types.IsText(got)) {
			a.failf(-1, pgerr.InvalidParameterValue, "column %d of the partition key has type %s, but supplied value is of type %s",
				i+1, quote+a.names.TypeText(want)+quote, quote+a.names.TypeText(got)+quote)
		}
	}
}
