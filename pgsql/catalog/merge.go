package catalog

import (
	"reflect"
	"slices"
)

// Three-way merges
//
// Each function gets a value as it was, as an Edit has left it (mine), and as others have left it (theirs).

// merger remembers whether both sides have changed one value in different ways.
type merger struct{ conflict bool }

// mergeBy returns the side that differs from was.
func mergeBy[T any](m *merger, was, mine, theirs T, same func(a, b T) bool) T {
	if same(was, mine) {
		return theirs
	}
	m.conflict = m.conflict || !same(was, theirs) && !same(mine, theirs)
	return mine
}

func deepEqual[T any](a, b T) bool { return reflect.DeepEqual(a, b) }

// mergeWhole merges a value that has no independent parts.
func mergeWhole[T any](m *merger, was, mine, theirs T) T {
	return mergeBy(m, was, mine, theirs, deepEqual)
}

// mergeFields merges each field of a struct by itself. All fields must be exported.
func mergeFields[T any](m *merger, was, mine, theirs *T) *T {
	same := func(a, b reflect.Value) bool {
		return a.Kind() == reflect.Slice && a.Len()+b.Len() == 0 || reflect.DeepEqual(a.Interface(), b.Interface())
	}
	merged := new(T)
	for i := range reflect.TypeFor[T]().NumField() {
		field := func(of *T) reflect.Value { return reflect.ValueOf(of).Elem().Field(i) }
		field(merged).Set(mergeBy(m, field(was), field(mine), field(theirs), same))
	}
	return merged
}

// mergeList merges the elements that have the same key. An element that both sides have added was the zero value.
func mergeList[T any, K comparable](m *merger, was, mine, theirs []T, key func(T) K, merge func(m *merger, was, mine, theirs T) T) (merged []T) {
	byKey := func(list []T) map[K]T {
		elements := make(map[K]T, len(list))
		for _, x := range list {
			elements[key(x)] = x
		}
		return elements
	}
	before, own, others := byKey(was), byKey(mine), byKey(theirs)
	for _, their := range theirs {
		old, existed := before[key(their)]
		if my, stays := own[key(their)]; stays {
			merged = append(merged, merge(m, old, my, their))
		} else if !existed {
			merged = append(merged, their)
		}
	}
	for _, my := range mine {
		old, existed := before[key(my)]
		if _, stays := others[key(my)]; !stays && !existed {
			merged = append(merged, my)
		} else if !stays && !deepEqual(old, my) {
			m.conflict = true
		}
	}
	return merged
}

// lastWins merges a value that an Edit sets without regard to the one before.
func lastWins[T any](_ *merger, was, mine, theirs T) T {
	return mergeWhole(new(merger), was, mine, theirs)
}

// sameRows returns a test of whether two objects have the same rows in the system catalogs.
func sameRows[T any](c *Catalog, write func(*rowWriter, *T)) func(a, b *T) bool {
	return func(a, b *T) bool {
		first, second := rowWriter{level: c.Level}, rowWriter{level: c.Level}
		write(&first, a)
		write(&second, b)
		return slices.EqualFunc(first.rows, second.rows, func(x, y row) bool { return x.table.name == y.table.name && x.changed(&y) == nil })
	}
}
