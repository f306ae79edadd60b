package rowlocks

import "polyreme/locks"

// Stride decides how many rows a write locks at once, if functions run between its rows. PostgreSQL locks each row in its turn. A function that
// waits while later rows are locked already could close a circle, but one request for each row costs a follower a round trip each.
//
// So rows are locked singly at first, and for as long as the functions ask the leader for locks themselves. While they do not, the
// stride grows with the rows that have passed. The zero value is ready for use.
type Stride struct {
	// quiet counts the rows since anything else has asked for a lock.
	quiet int
	// requests is locks.Holder.Requests after the last row was locked.
	requests uint64
}

// quietPerRow is how many quiet rows allow one more row in a request.
const quietPerRow = 8

// Next returns the number of rows for the next request.
func (s *Stride) Next(held *locks.Holder) int {
	if held.Requests() != s.requests {
		s.quiet = 0
	}
	return max(s.quiet/quietPerRow, 1)
}

// Locked follows a request for so many rows.
func (s *Stride) Locked(held *locks.Holder, rows int) {
	s.quiet, s.requests = s.quiet+rows, held.Requests()
}
