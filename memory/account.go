package memory

import (
	"sync/atomic"

	"polyreme/pgwire/pgerr"
)

const (
	// allowanceBytes is what each hold and each statement gets in any case.
	allowanceBytes = 256 << 10
	// pieceBytes is how much is asked of the budget at once.
	pieceBytes = 64 << 10
)

// Account is what one client has of a Budget. The workers of its queries share it.
type Account struct {
	budget *Budget
	cancel func(*pgerr.Error)
	// held is the sum of its holds, and made all that its running statement was admitted.
	held, made, files atomic.Int64
	// unasked was admitted without the budget. coming is what the budget has admitted lately, and may not be allocated yet.
	unasked, coming  atomic.Int64
	exempt, canceled atomic.Bool
}

// Open returns the account of a new client. cancel ends its running statement, and does not wait.
func (b *Budget) Open(cancel func(why *pgerr.Error)) *Account {
	if b == nil {
		return nil
	}
	a := &Account{budget: b, cancel: cancel}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.accounts[a] = struct{}{}
	return a
}

// Close gives back all that the account still has. None of its holds may be used afterwards.
func (a *Account) Close() {
	if a == nil {
		return
	}
	b := a.budget
	b.held.Add(-a.held.Swap(0))
	b.filesLeft.Add(a.files.Swap(0))
	b.mu.Lock()
	defer b.mu.Unlock()
	delete(b.accounts, a)
}

// Use returns the sum of the holds, and how much the running statement has been admitted in all.
func (a *Account) Use() (held, made int64) {
	if a == nil {
		return 0, 0
	}
	return a.held.Load(), a.made.Load()
}

// Rest tells that a statement has ended.
func (a *Account) Rest() {
	if a.Exempt(false); a != nil && a.made.Load() != 0 {
		a.made.Store(0)
		a.coming.Store(0)
		a.canceled.Store(false)
	}
}

// Exempt says whether the client is in the middle of something that must not fail. Rest ends that, too. Its holds still spill.
func (a *Account) Exempt(on bool) {
	if a != nil {
		a.exempt.Store(on)
	}
}

// Admit comes before a statement allocates some bytes that no hold has. Its error has to end the statement.
func (a *Account) Admit(bytes int64) error {
	if a == nil || a.made.Add(bytes) <= allowanceBytes || a.admits(bytes) || a.exempt.Load() {
		return nil
	}
	return a.budget.refusal()
}

// Keep is Admit for what outlasts its statement, and so has no allowance.
func (a *Account) Keep(bytes int64) error {
	if a == nil {
		return nil
	}
	if a.made.Add(bytes); a.admits(bytes) {
		return nil
	}
	a.unasked.Store(pieceBytes) // The next statement asks again at once.
	return a.budget.refusal()
}

func (a *Account) admits(bytes int64) bool {
	return a.unasked.Add(bytes) < pieceBytes || a.budget.admits(a, a.unasked.Swap(0))
}

// OpenFile comes before a temporary file is made, and CloseFile after that file is closed.
func (a *Account) OpenFile() error {
	if a == nil {
		return nil
	}
	if a.files.Add(1); a.budget.filesLeft.Add(-1) < 0 && !a.exempt.Load() {
		a.CloseFile()
		return pgerr.New(pgerr.InsufficientResources, "the clients of the node have too many temporary files").
			WithHint("Raise the node's limit of open files (ulimit -n), or work_mem.")
	}
	return nil
}

// CloseFile is the end of OpenFile.
func (a *Account) CloseFile() {
	if a != nil {
		a.files.Add(-1)
		a.budget.filesLeft.Add(1)
	}
}
