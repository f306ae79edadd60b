package memory

// Hold is the memory of one container, at the largest size that this has had. It belongs to one goroutine. The zero Hold is empty.
type Hold struct {
	account *Account
	bytes   int64
}

// Fits tells whether a container that can spill may have a size in memory.
func (h *Hold) Fits(a *Account, size int64) bool {
	return size < h.bytes+pieceBytes || h.grow(a, size, spillMark)
}

// Need is Fits for a container that cannot spill. Its error has to end the statement.
func (h *Hold) Need(a *Account, size int64) error {
	if size < h.bytes+pieceBytes || h.grow(a, size, holdMark) || a.exempt.Load() {
		return nil
	}
	return a.budget.refusal()
}

func (h *Hold) grow(a *Account, size, mark int64) bool {
	if a == nil {
		return true
	}
	b, more := a.budget, size-h.bytes
	if all := b.held.Add(more); size > allowanceBytes && (all > b.mark(mark) || !a.admits(more)) {
		b.held.Add(-more)
		return false
	}
	h.account, h.bytes = a, size
	a.held.Add(more)
	a.made.Add(more)
	return true
}

// Bytes returns how many the budget counts for it. That is 0 for a small container.
func (h *Hold) Bytes() int64 { return h.bytes }

// Close gives the memory back. The hold may grow again.
func (h *Hold) Close() {
	if a := h.account; a != nil {
		a.held.Add(-h.bytes)
		a.budget.held.Add(-h.bytes)
	}
	*h = Hold{}
}
