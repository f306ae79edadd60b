package catalog

import (
	"cmp"
	"iter"
)

// versioned is an ordered map of which the next version costs what changes in it:
// versions share all else. It is an AVL tree whose nodes are copied on their way to a
// change, unless this version made them. A version that is published is never written.
type versioned[K, V any] struct {
	root    *node[K, V]
	made    *byte // marks the nodes that this version may write
	compare func(a, b K) int
}

type node[K, V any] struct {
	left, right *node[K, V]
	made        *byte
	key         K
	value       V
	height      int8
}

func newVersioned[K cmp.Ordered, V any]() *versioned[K, V] { return newVersionedBy[K, V](cmp.Compare) }

func newVersionedBy[K, V any](compare func(a, b K) int) *versioned[K, V] {
	return &versioned[K, V]{made: new(byte), compare: compare}
}

// next returns a copy that may be changed.
func (m *versioned[K, V]) next() *versioned[K, V] {
	return &versioned[K, V]{root: m.root, made: new(byte), compare: m.compare}
}

// get returns the value of k, or the zero value.
func (m *versioned[K, V]) get(k K) (v V) {
	if n := m.find(k); n != nil {
		return n.value
	}
	return v
}

// find returns the node of k, or nil.
func (m *versioned[K, V]) find(k K) *node[K, V] {
	for n := m.root; n != nil; {
		switch c := m.compare(k, n.key); {
		case c < 0:
			n = n.left
		case c > 0:
			n = n.right
		default:
			return n
		}
	}
	return nil
}

// all yields the entries in the order of their keys.
func (m *versioned[K, V]) all() iter.Seq2[K, V] {
	return func(yield func(K, V) bool) { m.root.walk(yield) }
}

func (n *node[K, V]) walk(yield func(K, V) bool) (more bool) {
	return n == nil || n.left.walk(yield) && yield(n.key, n.value) && n.right.walk(yield)
}

// set changes the value of k.
func (m *versioned[K, V]) set(k K, v V) { m.root = m.insert(m.root, k, v) }

func (m *versioned[K, V]) insert(n *node[K, V], k K, v V) *node[K, V] {
	if n == nil {
		return &node[K, V]{made: m.made, key: k, value: v, height: 1}
	}
	n = m.own(n)
	switch c := m.compare(k, n.key); {
	case c < 0:
		n.left = m.insert(n.left, k, v)
	case c > 0:
		n.right = m.insert(n.right, k, v)
	default:
		n.value = v
		return n
	}
	return m.balance(n)
}

// drop removes k.
func (m *versioned[K, V]) drop(k K) { m.root = m.remove(m.root, k) }

func (m *versioned[K, V]) remove(n *node[K, V], k K) *node[K, V] {
	if n == nil {
		return nil
	}
	c := m.compare(k, n.key)
	switch {
	case c == 0 && n.left == nil:
		return n.right
	case c == 0 && n.right == nil:
		return n.left
	}
	n = m.own(n)
	switch {
	case c < 0:
		n.left = m.remove(n.left, k)
	case c > 0:
		n.right = m.remove(n.right, k)
	default: // the next key takes its place
		least := n.right
		for least.left != nil {
			least = least.left
		}
		n.key, n.value = least.key, least.value
		n.right = m.remove(n.right, least.key)
	}
	return m.balance(n)
}

// own returns n, or a copy of it, for change.
func (m *versioned[K, V]) own(n *node[K, V]) *node[K, V] {
	if n.made == m.made {
		return n
	}
	c := *n
	c.made = m.made
	return &c
}

// balance restores the order of heights in n, of which one side has changed by one, and
// returns the node that is in its place then.
func (m *versioned[K, V]) balance(n *node[K, V]) *node[K, V] {
	switch n.left.tall() - n.right.tall() {
	case 2:
		if n.left.left.tall() < n.left.right.tall() {
			n.left = m.rotateLeft(m.own(n.left))
		}
		return m.rotateRight(n)
	case -2:
		if n.right.right.tall() < n.right.left.tall() {
			n.right = m.rotateRight(m.own(n.right))
		}
		return m.rotateLeft(n)
	}
	n.measure()
	return n
}

func (m *versioned[K, V]) rotateLeft(n *node[K, V]) *node[K, V] {
	top := m.own(n.right)
	n.right, top.left = top.left, n
	n.measure()
	top.measure()
	return top
}

func (m *versioned[K, V]) rotateRight(n *node[K, V]) *node[K, V] {
	top := m.own(n.left)
	n.left, top.right = top.right, n
	n.measure()
	top.measure()
	return top
}

func (n *node[K, V]) tall() int8 {
	if n == nil {
		return 0
	}
	return n.height
}

func (n *node[K, V]) measure() { n.height = 1 + max(n.left.tall(), n.right.tall()) }

// differences returns the values of a later version that an earlier one has not, and the zero value for each key that is gone. It
// passes over the nodes that the two share.
func differences[K comparable, V any](earlier, later *versioned[K, V], same func(a, b V) bool) map[K]V {
	changed := map[K]V{}
	var visit func(n *node[K, V], other *versioned[K, V])
	visit = func(n *node[K, V], other *versioned[K, V]) {
		if n == nil {
			return
		}
		twin := other.find(n.key)
		if twin == n {
			return
		} else if twin == nil || !same(n.value, twin.value) {
			changed[n.key] = later.get(n.key)
		}
		visit(n.left, other)
		visit(n.right, other)
	}
	visit(earlier.root, later)
	visit(later.root, earlier)
	return changed
}
