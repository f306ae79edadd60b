package builtin

import (
	"cmp"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

func (e *Env) array(a *types.Array) (types.Value, error) {
	size := len(a.Elems)
	if size > types.ArrayItemsMax {
		return types.Value{}, types.ArrayTooLarge()
	}
	for i := range a.Elems {
		if size += len(a.Elems[i].Bytes); size > types.ValueBytesMax {
			return types.Value{}, types.ValueTooLarge()
		}
	}
	if err := cmp.Or(e.meter.Charge(size), e.meter.Admit(size+2*len(a.Elems))); err != nil {
		return types.Value{}, err
	}
	e.scratch = types.AppendArray(e.buffer(), a)
	return e.zeros(types.BlobValue(e.scratch)), nil
}

// zeros is types.Env.Zeros for a new array of any type, whose elements have passed through there.
func (e *Env) zeros(array types.Value) types.Value { return e.Types.Zeros(types.Float8ArrayOID, array) }

func registerArrays(r *registry) {
	r.support("array_make", false, func(e *Env, a []types.Value) (types.Value, error) {
		array := types.NewArray(a)
		return e.array(&array)
	})
	r.support("array_join", false, arrayJoin)
	r.support("array_nest", false, arrayNest)
	registerArrayFacts(r)
	registerArrayChanges(r)
	registerArraySearch(r)
	registerSubscripts(r)
	registerAssignments(r)
	registerRowImages(r)
	registerQuantifiers(r)
	registerArraySets(r)
	registerArrayText(r)
}

// arrayJoin appends one-dimensional arrays to one.
func arrayJoin(e *Env, a []types.Value) (types.Value, error) {
	var elems []types.Value
	for _, v := range a {
		part, err := types.DecodeArray(v.Bytes)
		if err != nil {
			return types.Value{}, err
		}
		if elems = append(elems, part.Elems...); len(elems) > types.ArrayItemsMax {
			return types.Value{}, types.ArrayTooLarge()
		}
	}
	array := types.NewArray(elems)
	return e.array(&array)
}

// arrayDimsMax is MAXDIM.
const arrayDimsMax = 6

func arraySubscriptError(text string) *pgerr.Error {
	return pgerr.New(pgerr.ArraySubscriptError, "%s", text)
}

func dimensionMismatch() error {
	return arraySubscriptError("multidimensional arrays must have array expressions with matching dimensions")
}

// arrayNest is ARRAY[a, b, ...] of arrays with equal dimensions.
func arrayNest(e *Env, a []types.Value) (types.Value, error) {
	var result types.Array
	empty := 0
	for i, v := range a {
		if v.IsNull() {
			empty++
			continue
		}
		part, err := types.DecodeArray(v.Bytes)
		if err != nil {
			return types.Value{}, err
		}
		if len(part.Dims) == 0 {
			empty++
			continue
		}
		if i == empty && result.Dims == nil {
			result.Dims = append([]types.ArrayDim{{Lower: 1}}, part.Dims...)
		}
		if !sameDims(result.Dims[1:], part.Dims) {
			return types.Value{}, dimensionMismatch()
		}
		if result.Elems = append(result.Elems, part.Elems...); len(result.Elems) > types.ArrayItemsMax {
			return types.Value{}, types.ArrayTooLarge()
		}
		result.Dims[0].Len++
	}
	switch {
	case empty > 0 && result.Dims != nil:
		return types.Value{}, dimensionMismatch()
	case len(result.Dims) > arrayDimsMax:
		return types.Value{}, pgerr.New(pgerr.ProgramLimitExceeded, "number of array dimensions (%d) exceeds the maximum allowed (%d)", len(result.Dims), arrayDimsMax)
	}
	return e.array(&result)
}

func sameDims(a, b []types.ArrayDim) bool {
	if len(a) != len(b) {
		return false
	}
	for i := range a {
		if a[i] != b[i] {
			return false
		}
	}
	return true
}
