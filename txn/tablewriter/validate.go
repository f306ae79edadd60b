package tablewriter

import (
	"context"
	"errors"
	"slices"

	"polyreme/pgsql/descriptor"
	"polyreme/pgsql/exec/storage"
	"polyreme/pgsql/types"
)

// Validator looks for rows that violate a foreign key in one state. It takes no locks, and knows PERIOD.
type Validator struct {
	ctx   context.Context
	key   *descriptor.ForeignKey
	state reader
}

// NewValidator returns that of a foreign key.
func NewValidator(ctx context.Context, trees storage.Snapshot, key *descriptor.ForeignKey) *Validator {
	return &Validator{ctx, key, reader{source: trees}}
}

// errFound ends a scan.
var errFound = errors.New("the row is found")

// FirstChild returns the key of the first child that lacks its parent, or with withParent of the first that has one. It returns nil if there
// is no such child. A key with NULLs needs no parent, unless it violates MATCH FULL.
func (v *Validator) FirstChild(withParent bool) (found []types.Value, err error) {
	children, err := v.state.open(v.key.Children.Table, v.key.Children.Select())
	if err != nil {
		return nil, err
	}
	err = children.Each(func(_ int64, key []types.Value) error {
		if err := context.Cause(v.ctx); err != nil {
			return err
		}
		if !slices.ContainsFunc(key, types.Value.IsNull) {
			if has, err := v.hasParent(v.key.Children.KeyOf(key)); has != withParent || err != nil {
				return err
			}
		} else if withParent || v.key.Constraint.Match != 'f' || !slices.ContainsFunc(key, func(v types.Value) bool { return !v.IsNull() }) {
			return nil
		}
		found = types.CloneRow(key)
		return errFound
	})
	if found != nil {
		return found, nil
	}
	return nil, err
}

// Dangles tells whether a child with a key lacks its parent. With ofParent the period of that child need only overlap that of the key.
func (v *Validator) Dangles(key []types.Value, ofParent bool) (dangles bool, err error) {
	if !ofParent {
		key = v.key.Children.KeyOf(key)
	}
	if has, err := v.hasParent(key); has || err != nil {
		return false, err
	}
	children, err := v.state.finder(v.key.Children)
	if err != nil {
		return false, err
	}
	last := len(key) - 1
	err = children.each(v.ctx, key, func(int64) (more bool, err error) {
		switch {
		case !v.key.Constraint.Period:
			dangles = true
		case ofParent:
			more, err = v.hasParent(children.terms.Values)
			dangles = !more
		default:
			dangles = children.terms.Values[last].Identical(key[last])
		}
		return !dangles, err
	})
	return dangles, err
}

// hasParent tells whether a parent has a key or, with PERIOD, whether the parents cover it together.
func (v *Validator) hasParent(key []types.Value) (found bool, err error) {
	var uncovered types.Ranges
	period, last := v.key.Constraint.Period, len(key)-1
	if period {
		uncovered = types.ParseRanges(key[last].Bytes)
	}
	for i := 0; !found && i < len(v.key.Parents); i++ {
		parents, err := v.state.finder(v.key.Parents[i])
		if err != nil {
			return false, err
		}
		err = parents.each(v.ctx, key, func(int64) (bool, error) {
			if period {
				uncovered = uncovered.Minus(types.ParseRanges(parents.terms.Values[last].Clone().Bytes))
			}
			found = len(uncovered) == 0
			return !found, nil
		})
		if err != nil {
			return false, err
		}
	}
	return found, nil
}
