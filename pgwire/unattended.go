package pgwire

import "io"

// Unattended returns the Reply of a session that the node runs by itself. Its answers go nowhere.
func Unattended() *Reply { return &Reply{filling: -1} }

// Supply gives the next COPY FROM STDIN of an unattended session all of its data.
func (r *Reply) Supply(data []byte) { r.supplied = data }

// Forget drops what an unattended session has answered so far.
func (r *Reply) Forget() {
	r.Settle()
	r.flush()
}

// nextSupplied is Next for an unattended session.
func (in *CopyIn) nextSupplied() ([]byte, error) {
	if in.done = true; len(in.supplied) == 0 {
		return nil, io.EOF
	}
	return in.supplied, nil
}
