package pgwire

import "net"

// internal is the server's end of a connection from within the process.
type internal struct{ net.Conn }

// Connect returns a connection for work that the node does in the name of a role. Its client need not prove who it is.
func (s *Server) Connect() net.Conn {
	near, far := net.Pipe()
	s.begin(internal{far})
	return near
}

// Internal tells whether the connection is one of Connect.
func (c *Candidate) Internal() bool {
	_, ok := c.conn.(internal)
	return ok
}
