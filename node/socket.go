package node

import (
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"syscall"
)

// listenLocally makes the Unix socket, if one is wanted. As with PostgreSQL its name has the port, and every user may connect.
func (n *Node) listenLocally() (err error) {
	if n.config.SocketDir == "" {
		return nil
	}
	_, port, _ := net.SplitHostPort(n.ports.sql.Addr().String())
	path := filepath.Join(n.config.SocketDir, ".s.PGSQL."+port)
	if other, err := net.Dial("unix", path); err == nil {
		other.Close()
		return fmt.Errorf("socket %s is in use by another program: stop that, or choose another directory with --socket-dir", path)
	} else if info, _ := os.Lstat(path); errors.Is(err, syscall.ECONNREFUSED) && info != nil && info.Mode().Type() == os.ModeSocket {
		os.Remove(path) // a crash has left it
	}
	if n.ports.socket, err = net.Listen("unix", path); err != nil {
		return fmt.Errorf("%w: give --socket-dir a directory with a short path, which this user may write", err)
	}
	return os.Chmod(path, 0o777)
}
