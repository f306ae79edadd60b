package statistics

import (
	"slices"
	"strconv"

	"polyreme/pgsql/catalog"
	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// The values of stakind. The first three have the slots with their numbers. The others have the last two slots, for no type has both
// elements and ranges.
const (
	commonValues = 1 + iota
	histogram
	correlation
	commonElements
	elementCounts
	rangeLengths
	rangeBounds
)

// columnCall is a call of pg_restore_attribute_stats.
type columnCall struct {
	*Call
	of      *catalog.Column
	in, out *types.Env // what texts of values are read and written with
}

func (c *columnCall) setAll() {
	for _, name := range []string{"most_common_freqs", "most_common_elem_freqs", "elem_count_histogram"} {
		if numbers, _ := types.DecodeArray(c.given[name].Bytes); len(numbers.Dims) > 1 || c.has(name) && numbers.Dims == nil {
			c.warn(errArgument("argument \"%s\" must not be a multidimensional array", name), name)
		} else if slices.ContainsFunc(numbers.Elems, types.Value.IsNull) {
			c.warn(errArgument("argument \"%s\" array must not contain null values", name), name)
		}
	}
	c.pair("most_common_vals", "most_common_freqs")
	c.pair("most_common_elems", "most_common_elem_freqs")
	c.pair("range_length_histogram", "range_empty_frac")
	element, bound := types.ElemOf(c.of.Type), types.RangeElem(c.of.Type)
	if c.of.Type == types.TsvectorOID {
		element = types.TextOID
	}
	c.onlyIf(element != 0, pgerr.New(pgerr.Warning, "could not determine element type of column \"%s\"", c.of.Name), "most_common_elems", "elem_count_histogram")
	c.onlyIf(!types.Unordered(c.of.Type), errArgument("could not determine less-than operator for column \"%s\"", c.of.Name), "histogram_bounds", "correlation")
	c.onlyIf(bound != 0, errArgument("column \"%s\" is not a range type", c.of.Name), "range_length_histogram", "range_bounds_histogram")

	c.set("stanullfrac", c.given["null_frac"])
	c.set("stawidth", c.given["avg_width"])
	c.set("stadistinct", c.given["n_distinct"])
	c.setCommon()
	c.setSlot(histogram, histogram, c.values("histogram_bounds", c.of.Type, c.of.Typmod), types.Value{})
	c.setSlot(correlation, correlation, types.Value{}, c.inArray("correlation"))
	if elements := c.values("most_common_elems", element, -1); !elements.IsNull() {
		c.setSlot(4, commonElements, elements, c.given["most_common_elem_freqs"])
	}
	c.setSlot(5, elementCounts, types.Value{}, c.given["elem_count_histogram"])
	c.setSlot(5, rangeBounds, c.values("range_bounds_histogram", types.RangeTypeOf(c.of.Type), -1), types.Value{})
	if lengths := c.values("range_length_histogram", types.Float8OID, -1); !lengths.IsNull() {
		c.setSlot(4, rangeLengths, lengths, c.inArray("range_empty_frac"))
	}
}

// pair leaves out an argument that needs another.
func (c *columnCall) pair(one, other string) {
	if c.has(one) {
		one, other = other, one
	}
	if c.has(one) != c.has(other) {
		c.warn(errArgument("argument \"%s\" must be specified when argument \"%s\" is specified", one, other), other)
	}
}

// onlyIf leaves out arguments that the type of the column cannot have.
func (c *columnCall) onlyIf(fits bool, refusal *pgerr.Error, names ...string) {
	if !fits && slices.ContainsFunc(names, c.has) {
		c.warn(refusal, names...)
	}
}

func (c *columnCall) setCommon() {
	switch values := c.values("most_common_vals", c.of.Type, c.of.Typmod); {
	case values.IsNull():
	case len(elementsOf(values)) != len(elementsOf(c.given["most_common_freqs"])):
		c.warn(errArgument("could not parse \"most_common_vals\": incorrect number of elements (same as \"most_common_freqs\" required)"))
	default:
		c.setSlot(commonValues, commonValues, values, c.given["most_common_freqs"])
	}
}

// setSlot fills a slot of pg_statistic, unless it would have nothing.
func (c *columnCall) setSlot(slot, kind int, values, numbers types.Value) {
	if n := strconv.Itoa(slot); !values.IsNull() || !numbers.IsNull() {
		c.set("stakind"+n, types.IntValue(int64(kind)))
		c.set("stavalues"+n, values)
		c.set("stanumbers"+n, numbers)
	}
}

// inArray returns an argument as the one element of an array, or NULL.
func (c *columnCall) inArray(name string) types.Value {
	if !c.has(name) {
		return types.Value{}
	}
	return new(types.NewArray([]types.Value{c.given[name]})).Value()
}

// values returns the array that an argument has as a text, in the form that pg_statistic keeps. It returns NULL if there is none.
func (c *columnCall) values(name string, of types.OID, typmod int32) (none types.Value) {
	if !c.has(name) {
		return none
	}
	texts, err := types.ParseText(types.TextArrayOID, -1, c.given[name].Bytes, c.in)
	array, _ := types.DecodeArray(texts.Bytes) // after an error it is empty
	switch {
	case err != nil:
	case len(array.Dims) != 1:
		err = errArgument("\"%s\" must be a one-dimensional array", name)
	case slices.ContainsFunc(array.Elems, types.Value.IsNull):
		err = errArgument("\"%s\" array must not contain null values", name)
	}
	for i := 0; i < len(array.Elems) && err == nil; i++ {
		array.Elems[i], err = types.ParseText(of, typmod, array.Elems[i].Bytes, c.in)
	}
	if err != nil {
		c.warn(pgerr.From(err))
		return none
	}
	return arrayOf(array.Elems, func(v types.Value) types.Value { return types.TextBytes(types.AppendText(nil, of, -1, v, c.out)) })
}
