package sqlite

import (
	"errors"

	"polyreme/pgsql/types"
)

// Work of functions
//
// SQLite asks between two steps of its machine whether a statement is to end, but a
// single call of a function may take minutes. So functions charge the connection's
// meter while they work. Each portion that they use up is the place to end them:
// because the statement was canceled, because the workspace is full, or, where the log
// is applied, because the entry has had its share. That share is a count and knows no
// time: all nodes end an entry at the same place.

// ErrWorkLimit is within the error of a statement whose functions used up the work
// of Conn.LimitWork. Only the statement is undone, not its transaction.
var ErrWorkLimit = errors.New("functions exceed the limit of work")

const (
	// workPortion is how much functions do between two looks: about a millisecond.
	workPortion = 1 << 20
	// workPerStep is what each step of the virtual machine adds to the share, so that a
	// statement may do with each of many rows what it may do with one: for a row of 30
	// steps, a few kilobytes of text.
	workPerStep = 256
	// workOfStep is about what a step costs itself.
	workOfStep = 50
)

// Meter counts the work of the functions that statements of the connection call.
func (c *Conn) Meter() *types.Meter { return &c.meter }

// LimitWork gives the functions of later statements a share of work, which the steps
// of the virtual machine add to; 0 lifts the bound.
func (c *Conn) LimitWork(share int64) {
	c.workLimited, c.workLeft = share > 0, share
	c.worked -= max(c.meter.Left(), 0)
	c.meter.Reset()
}

// Unmetered runs statements that count for no limit of steps or of work, between those of an entry.
func (c *Conn) Unmetered(run func() error) error {
	stepMax, limited := c.stepMax, c.workLimited
	c.stepMax, c.workLimited = 0, false
	defer func() { c.stepMax, c.workLimited = stepMax, limited }()
	return run()
}

// Worked returns about how many nanoseconds statements have worked since the connection was
// opened, by their steps and by what their functions charged. Only where these are counted:
// on connections with a limit of steps, or of workspaces.
func (c *Conn) Worked() int64 { return c.worked - max(c.meter.Left(), 0) }

// Stepped is Worked for the steps alone, and counts them.
func (c *Conn) Stepped() int64 { return c.stepped }

// WorkLeft returns what is left of the share.
func (c *Conn) WorkLeft() int64 { return c.workLeft + c.meter.Left() }

// moreWork gives the next portion, or the reason to end.
func (c *Conn) moreWork() (int64, error) {
	c.pace()
	if c.interrupted.Load() {
		return 0, errInterrupted()
	}
	if !c.workLimited {
		c.worked += workPortion
		return workPortion, nil
	}
	if c.workLeft <= 0 {
		return 0, ErrWorkLimit
	}
	portion := min(c.workLeft, workPortion)
	c.workLeft -= portion
	c.worked += portion
	return portion, nil
}
