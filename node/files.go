package node

import (
	"errors"
	"fmt"
	"math"
	"os"
	"syscall"
)

const (
	clientsMax = 1000
	// strangersMax is how many more may connect to cancel, or to be told that there are too
	// many.
	strangersMax = 6
	// filesOwn are the open files that a node keeps for itself, whatever its clients do: the
	// database and the log, the ports, six connections with each of two other nodes, health
	// checks and the administrator, and strangers.
	filesOwn = 22 + 2*6 + 4 + strangersMax
	// filesPerClient are its connection, two files for a query, and filesSpilled.
	filesPerClient = 3 + filesSpilled
	// filesSpilled is how many temporary files there are for each client. Any client may take them.
	filesSpilled = 2
	// filesToCome are what the log, the other nodes and the administrator may take beyond what they have.
	filesToCome = 16
)

// planFiles decides how many clients may connect: a connection, or a query, that finds no
// descriptor left would be followed by the log and the other nodes. The Go runtime has
// raised the limit to what the process may have.
func (n *Node) planFiles() error {
	var limit syscall.Rlimit
	if err := syscall.Getrlimit(syscall.RLIMIT_NOFILE, &limit); err != nil {
		return fmt.Errorf("read the limit of open files: %w", err)
	}
	n.files, n.clients = int(min(limit.Cur, math.MaxInt32)), clientsFor(limit.Cur)
	if n.clients == 0 {
		return fmt.Errorf("a node needs %d open files at least, and may have %d: raise the limit (ulimit -n)",
			filesOwn+filesPerClient, limit.Cur)
	}
	n.config.Memory.LimitFiles(n.clients*filesSpilled + (n.files-filesOwn-n.clients*filesPerClient)/2) // The other half is for databases.
	if n.clients < clientsMax {
		n.log.Warn("few clients can connect: the limit of open files is low", "clients", n.clients, "files", limit.Cur)
	}
	return nil
}

// clientsFor returns how many clients a number of open files is enough for.
func clientsFor(files uint64) int {
	return int(min(max(files, filesOwn)-filesOwn, clientsMax*filesPerClient) / filesPerClient)
}

// spareFiles returns how many more files the databases may open, so that enough remain for the
// clients that are connected and for the node itself.
func (n *Node) spareFiles() int {
	open, err := countOpenFiles()
	if errors.Is(err, syscall.EMFILE) {
		return 0
	}
	// On a system that does not tell, only the clients count.
	if n.serves.Load() {
		open += n.sql.Connections() * (filesPerClient - 1)
	}
	return n.files - filesToCome - open
}

// countOpenFiles asks the system how many descriptors the process has.
func countOpenFiles() (int, error) {
	if info, err := os.Stat("/proc/self/fd"); err == nil && info.Size() > 0 { // since Linux 6.2
		return int(info.Size()), nil
	}
	dir, err := os.Open("/dev/fd")
	if err != nil {
		return 0, err
	}
	defer dir.Close()
	names, err := dir.Readdirnames(0)
	return len(names), err
}
