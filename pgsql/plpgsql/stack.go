package plpgsql

// Stack has the functions that run in a session. Its zero value is empty.
type Stack struct{ innermost *call }

// enter makes a new call the innermost one, until leave is called.
func (c *call) enter() {
	stack := c.host.Stack()
	c.caller, stack.innermost = stack.innermost, c
}

func (c *call) leave() { c.host.Stack().innermost = c.caller }

// context is PG_CONTEXT: where each function of the stack is, from this one outwards.
func (c *call) context() (lines string) {
	for ; c != nil; c = c.caller {
		if e := c.asking; e != nil && e.kind != functionBody && (e.kind == sqlStatement || !isSimple(e.raw.Stmt)) {
			lines = joinLines(lines, e.quoted())
		}
		if c.at != nil {
			lines = joinLines(lines, c.line(c.at.position()))
		}
	}
	return lines
}
