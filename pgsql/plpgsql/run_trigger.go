package plpgsql

import (
	"context"

	"polyreme/pgsql/types"
	"polyreme/pgwire/pgerr"
)

// Trigger is what a trigger function sees: NEW, OLD and TG_*.
type Trigger struct {
	Name, When, Level, Operation string // "BEFORE", "ROW", "INSERT" …
	Relation                     uint32
	Schema, Table                string
	Args                         []string
	Fields                       []Field       // of the relation
	RowType                      types.OID     // that has them
	Old, New                     []types.Value // nil: not there (NULL)
	Transitions                  []Transition
	// Versions returns the xmin of these rows, or NULL where rows have no versions. That may take long. It is nil without rows.
	Versions func() (old, new types.Value, err error)
}

// CallTrigger runs a trigger function. The row is that of RETURN, nil for NULL.
func CallTrigger(ctx context.Context, f *Function, host Host, t *Trigger) (row []types.Value, err error) {
	c := newCall(f, host)
	defer c.leave()
	c.values[f.trigger], c.values[f.trigger+1] = c.rowOf(t, t.New), c.rowOf(t, t.Old)
	var old, new types.Value
	if f.namesXmin && t.Versions != nil {
		if old, new, err = t.Versions(); err != nil {
			return nil, err
		}
	}
	for i, v := range t.variables(old, new) {
		c.values[f.trigger+2+i].scalar = v
	}
	if c.tables, err = newTransitions(t.Transitions, t.Fields); err != nil {
		return nil, err
	}
	j, err := c.block(ctx, f.body)
	switch {
	case err != nil:
		return nil, err
	case j.kind != returns:
		return nil, c.tell(pgerr.New(pgerr.FunctionExecutedNoReturnStatement, "control reached end of trigger procedure without RETURN"), "PL/pgSQL function "+c.Name)
	case t.Level != "ROW" || c.result.row == nil:
		return nil, nil
	}
	if err := match(c.result.fields, t.Fields, "returned row structure does not match the structure of the triggering table"); err != nil {
		return nil, c.tell(pgerr.From(err), c.during("during function exit"))
	}
	return c.result.row, nil
}

// CallEventTrigger runs the function of an event trigger for a command.
func CallEventTrigger(ctx context.Context, f *Function, host Host, event, tag string) error {
	c := newCall(f, host)
	defer c.leave()
	c.values[f.trigger].scalar, c.values[f.trigger+1].scalar = types.TextValue(event), types.TextValue(tag)
	_, err := c.block(ctx, f.body)
	return err
}

// rowOf is the value of NEW or OLD.
func (c *call) rowOf(t *Trigger, row []types.Value) value {
	v := value{shape: c.shapeOf(t.Fields, t.RowType), fields: make([]types.Value, len(t.Fields)), given: row != nil}
	copy(v.fields, row)
	return v
}

// variables are the values of triggerVariables, but for NEW and OLD.
func (t *Trigger) variables(oldVersion, newVersion types.Value) []types.Value {
	var argv types.Value
	if len(t.Args) > 0 { // counted from 0
		args := types.Array{Dims: []types.ArrayDim{{Len: int32(len(t.Args))}}}
		for _, a := range t.Args {
			args.Elems = append(args.Elems, types.TextValue(a))
		}
		argv = args.Value()
	}
	table := types.TextValue(t.Table)
	return []types.Value{
		types.TextValue(t.Name), types.TextValue(t.When), types.TextValue(t.Level), types.TextValue(t.Operation),
		types.IntValue(int64(t.Relation)), table, table, types.TextValue(t.Schema), types.IntValue(int64(len(t.Args))), argv,
		newVersion, oldVersion,
	}
}
