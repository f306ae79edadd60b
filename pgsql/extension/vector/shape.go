package vector

import (
	"math"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// shape is what all three types have in common: a name, a limit of dimensions, and the errors about these.
type shape struct {
	name    string
	dimsMax int
}

// checkDims refuses a number of dimensions that the type, or the type with a typmod, cannot have.
func (s shape) checkDims(dims int, typmod int32) error {
	switch {
	case dims < 1:
		return pgerr.New(pgerr.DataException, "%s must have at least 1 dimension", s.name)
	case dims > s.dimsMax:
		return pgerr.New(pgerr.ProgramLimitExceeded, "%s cannot have more than %d dimensions", s.name, s.dimsMax)
	case typmod >= 0 && dims != int(typmod):
		return pgerr.New(pgerr.DataException, "expected %d dimensions, not %d", typmod, dims)
	}
	return nil
}

// checkSame refuses two operands whose dimensions differ.
func (s shape) checkSame(a, b int) error {
	if a != b {
		return pgerr.New(pgerr.DataException, "different %s dimensions %d and %d", s.name, a, b)
	}
	return nil
}

func (s shape) checkElement(x float32) error {
	if x != x {
		return pgerr.New(pgerr.DataException, "NaN not allowed in %s", s.name)
	} else if isInf(x) {
		return pgerr.New(pgerr.DataException, "infinite value not allowed in %s", s.name)
	}
	return nil
}

func isInf(x float32) bool { return math.IsInf(float64(x), 0) }

func (s shape) errRange(number []byte) error {
	return pgerr.New(pgerr.NumericValueOutOfRange, "\"%s\" is out of range for type %s", number, s.name)
}

func errUnused(unused int) error {
	return pgerr.New(pgerr.DataException, "expected unused to be 0, not %d", unused)
}

// size is the type modifier. dims counts the dimensions of a stored value.
func (s shape) size(dims func([]byte) int) *types.Size {
	return &types.Size{
		Check: func(n int64) error {
			if n < 1 {
				return pgerr.New(pgerr.InvalidParameterValue, "dimensions for type %s must be at least 1", s.name)
			} else if n > int64(s.dimsMax) {
				return pgerr.New(pgerr.InvalidParameterValue, "dimensions for type %s cannot exceed %d", s.name, s.dimsMax)
			}
			return nil
		},
		Fits: func(v types.Value, typmod int32) error { return s.checkDims(dims(v.Bytes), typmod) },
	}
}

// fromArrays returns the casts from the arrays of numbers. store makes a value of their elements.
func (s shape) fromArrays(store func([]float32) (types.Value, error)) map[types.OID]types.Conversion {
	casts := map[types.OID]types.Conversion{}
	for _, elem := range []types.OID{types.Int4OID, types.Float4OID, types.Float8OID, types.NumericOID} {
		casts[types.ArrayOf(elem)] = func(v types.Value, typmod int32) (types.Value, error) {
			elements, err := s.arrayElements(elem, v, typmod)
			if err != nil {
				return types.Value{}, err
			}
			return store(elements)
		}
	}
	return casts
}

func (s shape) arrayElements(elem types.OID, v types.Value, typmod int32) ([]float32, error) {
	array, err := types.DecodeArray(v.Bytes)
	if err != nil {
		return nil, err
	} else if len(array.Dims) > 1 {
		return nil, pgerr.New(pgerr.DataException, "array must be 1-D")
	}
	elements := make([]float32, len(array.Elems))
	for i, x := range array.Elems {
		if x.IsNull() {
			return nil, pgerr.New(pgerr.NullValueNotAllowed, "array must not contain nulls")
		}
		if elem == types.Int4OID || elem == types.NumericOID {
			if x, err = types.Cast(elem, types.Float4OID, -1, x, true, nil); err != nil {
				return nil, err
			}
		}
		elements[i] = float32(x.Float8())
	}
	return elements, s.checkDims(len(elements), typmod)
}
