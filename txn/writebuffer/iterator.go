package writebuffer

import "polyreme/pgsql/types"

// bound is where a search begins, as in storage.Cursor.Seek, and where it ends, as in storage.Cursor.Until.
type bound struct {
	key              []types.Value
	beyond, backward bool
	until            []types.Value
}

// iterator goes through a tree. Of the entries with one key and rowid it gives the newest that a view sees.
type iterator struct {
	tree *tree
	end  Seq
	// entry counts only if valid.
	entry entry
	valid bool

	backward bool
	until    []types.Value
	// hash is that of all entries which are wanted, if filters is set.
	hash    uint64
	filters bool
	// heads has the position behind entry in each run that has any more. They hold for as long as the tree has had so many edits.
	heads []position
	edits int
}

// passes tells whether an entry that compares so with a key comes after that key, in the direction of the iterator.
func (it *iterator) passes(order int) bool { return order != 0 && order < 0 == it.backward }

func (it *iterator) seek(from bound) error {
	it.backward, it.until, it.valid, it.filters = from.backward, from.until, false, false
	if len(it.tree.runs) > 0 {
		it.hash, it.filters = it.tree.hashWithin(&from)
	}
	abbreviated := it.tree.abbreviate(from.key)
	err := it.place(func(e *entry) bool {
		if e.abbreviated != abbreviated && len(from.key) > 0 {
			return e.abbreviated > abbreviated
		}
		order := it.tree.compare(e, from.key)
		return order > 0 || order == 0 && from.beyond == from.backward
	})
	if err != nil {
		return err
	}
	return it.step()
}

// place gives each run a position (position.seek).
func (it *iterator) place(reached func(*entry) bool) error {
	t := it.tree
	it.heads, it.edits = it.heads[:0], t.edits
	for i := range len(t.runs) + 1 {
		p := position{run: &t.memory}
		if i < len(t.runs) {
			if p.run = t.runs[i]; it.filters && !p.run.filter.mayHave(it.hash) {
				continue
			}
		}
		if err := p.seek(reached, it.backward); err != nil {
			return err
		}
		if p.valid() {
			it.heads = append(it.heads, p)
		}
	}
	return nil
}

// behind is the test by which a position passes all entries with the key and the rowid of iterator.entry.
func (it *iterator) behind(e *entry) bool {
	order := it.tree.compareRows(e, &it.entry)
	return order > 0 || order == 0 && it.backward
}

// step moves to the next entry.
func (it *iterator) step() error {
	for it.valid = false; !it.valid; {
		if it.edits != it.tree.edits {
			if err := it.place(it.behind); err != nil {
				return err
			}
		}
		var nearest *position
		for i := range it.heads {
			if p := &it.heads[i]; p.valid() && (nearest == nil || it.passes(it.tree.compareRows(nearest.entry(), p.entry()))) {
				nearest = p
			}
		}
		if nearest == nil || it.passes(it.tree.compare(nearest.entry(), it.until)) {
			return nil
		}
		it.entry = *nearest.entry()
		for i := range it.heads {
			if p := &it.heads[i]; p == nearest || p.valid() && it.tree.compareRows(p.entry(), &it.entry) == 0 {
				if err := it.take(p); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// take moves a position behind the entries like iterator.entry, and keeps the newest of them that counts.
func (it *iterator) take(p *position) error {
	it.tree.buffer.steps++
	e := *p.entry()
	_, dead := it.tree.buffer.deadAround(e.seq)
	counts := e.seq < it.end && !dead
	err := p.step(it.backward)
	if p.valid() && it.tree.compareRows(p.entry(), &e) == 0 { // A hot row has very many.
		if e, counts, err = it.tree.newestIn(p.run, e, it.end); err == nil {
			err = p.seek(it.behind, it.backward)
		}
	}
	if counts && (!it.valid || e.seq > it.entry.seq) {
		it.entry, it.valid = e, true
	}
	return err
}
