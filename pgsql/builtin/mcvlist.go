package builtin

import (
	"encoding/json"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// MCVItem is a common combination of values. A pg_mcv_list is a list of these in JSON, so the names of the fields are part of the format.
type MCVItem struct {
	Values    []*string // nil for NULL
	Frequency float64
	Base      float64 // the frequency that it would have if its values were independent
}

func registerMCVList(r *registry) {
	const source = "pg_stats_ext_mcvlist_items"
	r.set(source, "$1", outColumns(source), func(e *Env, a []types.Value) (Rows, error) {
		const byteWork = 64
		var items []MCVItem
		if err := e.meter.Charge(byteWork * len(a[0].Bytes)); err != nil {
			return nil, err
		} else if err := json.Unmarshal(a[0].Bytes, &items); err != nil {
			return nil, pgerr.New(pgerr.DataCorrupted, "invalid MCV list")
		}
		rows := &tableRows{}
		for i, item := range items {
			values, nulls := make([]types.Value, len(item.Values)), make([]types.Value, len(item.Values))
			for k, text := range item.Values {
				if nulls[k] = types.BoolValue(text == nil); text != nil {
					values[k] = types.TextValue(*text)
				}
			}
			rows.rows = append(rows.rows, []types.Value{
				types.IntValue(int64(i)), new(types.NewArray(values)).Value(), new(types.NewArray(nulls)).Value(), types.FloatValue(item.Frequency), types.FloatValue(item.Base),
			})
		}
		return rows, nil
	})
}
