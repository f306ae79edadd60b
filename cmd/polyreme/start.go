package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log/slog"
	"os"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"time"

	"polyreme/cluster"
	"polyreme/memory"
	"polyreme/node"
)

const startText = `Run a node.

On an empty directory, without --join, it begins a new cluster of one node.
With --join it becomes a member of the cluster that the address belongs to.
With --bootstrap-expect as well, nodes that are all started alike form one. On
a directory that was used before it goes on from there, also at another address.
SIGTERM or Ctrl-C hands the leadership over, lets running statements finish and
ends the node within 20 seconds. SIGHUP reloads the certificates.

Each flag can also stand in the environment, as POLYREME_SQL_ADDR for --sql-addr,
and in the file of --config. The command line counts first, the file last.

Usage:
  polyreme start --data DIR [flags]

Example, three nodes on one machine:
  polyreme start --data n1 --name n1
  polyreme start --data n2 --name n2 --sql-addr 127.0.0.1:5433 --peer-addr 127.0.0.1:7433 --http-addr 127.0.0.1:8433 --join 127.0.0.1:7432
  polyreme start --data n3 --name n3 --sql-addr 127.0.0.1:5434 --peer-addr 127.0.0.1:7434 --http-addr 127.0.0.1:8434 --join 127.0.0.1:7432`

// starting is what the flags of start say.
type starting struct {
	memory int64
	config node.Config
	level  slog.LevelVar
	json   bool
}

func (s *starting) flags(out io.Writer) *flag.FlagSet {
	flags, config := newFlags("start", startText, out), &s.config
	flags.String("config", "", "file with a line name = value for any of these flags")
	flags.StringVar(&config.DataDir, "data", "", "data directory (required)")
	flags.StringVar(&config.SQLAddr, "sql-addr", node.DefaultSQLAddr, "address for PostgreSQL clients")
	flags.StringVar(&config.PeerAddr, "peer-addr", node.DefaultPeerAddr, "address for the other nodes")
	flags.StringVar(&config.HTTPAddr, "http-addr", node.DefaultHTTPAddr, "address for health checks, metrics and the cluster commands")
	flags.StringVar(&config.SocketDir, "socket-dir", "", "directory for a Unix socket for local clients, which name it as their host (default: no socket)")
	flags.StringVar(&config.AdvertisePeer, "advertise-peer-addr", "", "peer address as other nodes reach it, best a name where addresses change (default: --peer-addr, with an address of the machine for 0.0.0.0)")
	flags.StringVar(&config.AdvertiseSQL, "advertise-sql-addr", "", "SQL address as clients reach it (default: --sql-addr)")
	flags.StringVar(&config.Name, "name", "", "name of the node (default: the host's name)")
	flags.Func("join", "peer addresses of a cluster to join, separated by commas; a name stands for all its addresses; a node that has data looks there for the others when addresses have changed", func(list string) error {
		config.Join = splitList(list)
		return nil
	})
	flags.IntVar(&config.BootstrapExpect, "bootstrap-expect", 0, "form a cluster when so many new nodes are at the addresses of --join, unless there is one; the same on all nodes")
	flags.DurationVar(&config.Timing.Lease, "read-lease", cluster.DefaultLease, "how long a follower may read without asking, and so the longest that a write waits for one that has died; the same on all nodes")
	flags.Func("profile", "how far the nodes are apart: anywhere (default), or datacenter, which replaces a silent leader within half a second; the same on all nodes", func(name string) error {
		silence, known := map[string]time.Duration{"anywhere": 0, "datacenter": cluster.DatacenterSilence}[name]
		if config.Timing.Silence = silence; !known {
			return errors.New("give anywhere or datacenter")
		}
		return nil
	})
	levelVar(flags, &config.Level)
	flags.StringVar(&config.Locale, "locale", "", "how the databases of a new cluster sort text, as en_US.UTF-8 or de-AT (default: C, by code points); without effect later")
	flags.StringVar(&config.ExtensionDir, "extension-dir", "", "directory with the files of extensions that are only SQL, which superusers may install through this node (default: none)")
	flags.StringVar(&config.Zone, "zone", "", "where the node stands, as eu-west-1a: the setting polyreme.leader_zones names the zones in which the leader should be")
	flags.BoolVar(&config.NonVoter, "non-voter", false, "with --join: serve clients, but take no part in elections")
	flags.BoolVar(&config.Witness, "witness", false, "with --join: vote and keep the log, but have no database and serve no clients")
	flags.DurationVar(&config.ReplaceAfter, "replace-after", 0, "with --join: be a spare, a non-voter that takes the place of a voter which has been dead for so long, as 10m")
	flags.Func("memory", "how much memory the node may use, as 1GB (default: the least of its cgroup's limit, what ulimit -v leaves, and the machine's memory)", func(text string) (err error) {
		if s.memory, err = parseSize(text); err == nil && s.memory < memoryMin {
			err = fmt.Errorf("a node needs %dMB at least", memoryMin>>20)
		}
		return err
	})
	flags.Func("disk-reserve", "free space that is kept from writes which add data, as 500MB or 2GB (default: a tenth of the disk, between 64MB and 1GB)", func(text string) (err error) {
		config.DiskReserve, err = parseSize(text)
		return err
	})
	flags.StringVar(&config.Archive, "archive", "", "directory or s3://BUCKET/PATH for the continuous archive: it becomes the setting polyreme.archive, unless the cluster has one")
	flags.StringVar(&config.StandbyOf, "standby-of", "", "be a standby: follow this archive, and serve reads")
	flags.StringVar(&config.RestoreFrom, "restore-from", "", "with --bootstrap-expect: an archive from which a cluster that does not exist yet gets its data; without effect later")
	timeFlag(flags, &config.RestoreAt, "restore-at", "the moment for --restore-from (default: the newest)")
	config.S3Role = roleFlags(flags)
	securityFlags(flags, &config.Security)
	encryptionFlags(flags, &config.Encryption)
	flags.TextVar(&s.level, "log-level", &s.level, "least severe log messages to print: DEBUG, INFO, WARN or ERROR")
	flags.Func("log-format", "of the log on stderr: text (default) or json", func(name string) error {
		if s.json = name == "json"; !s.json && name != "text" {
			return errors.New("give text or json")
		}
		return nil
	})
	return flags
}

func runStart(ctx context.Context, args []string, out io.Writer) error {
	var s starting
	flags := s.flags(out)
	if err := parse(flags, args); err != nil {
		return err
	}
	if err := configure(flags); err != nil {
		return err
	}
	config := s.config
	if config.DataDir == "" {
		return errors.New("no data directory: give one with --data DIR")
	}
	config.Password, config.Out = os.Getenv("POLYREME_PASSWORD"), out
	// Go counts it as in use. It is never written, so the system gives no memory for it.
	headroom := make([]byte, heapHeadroom)
	defer runtime.KeepAlive(headroom)
	config.Memory = memory.ForProcess(s.memory)
	defer tendMemory(config.Memory)()
	options := &slog.HandlerOptions{Level: &s.level}
	if config.Logger = slog.New(slog.NewTextHandler(os.Stderr, options)); s.json {
		config.Logger = slog.New(slog.NewJSONHandler(os.Stderr, options))
	}
	return supervise(ctx, config)
}

// keepMonitorAwake starts the program anew with a setting of Go's runtime, which nothing but the environment or the linker
// can give (docs/decisions/0012). Where that fails it goes on without, only slower.
func keepMonitorAwake() {
	settings := os.Getenv("GODEBUG")
	program, err := os.Executable()
	if err == nil && !strings.Contains(settings, "schedtrace=") && os.Setenv("GODEBUG", strings.TrimPrefix(settings+",schedtrace=2000000000", ",")) == nil {
		_ = syscall.Exec(program, os.Args, os.Environ())
	}
}

// parseSize reads a number of bytes that is given in MB, GB or TB.
func parseSize(text string) (int64, error) {
	for i, unit := range [...]string{"MB", "GB", "TB"} {
		number, ok := strings.CutSuffix(text, unit)
		if n, err := strconv.ParseUint(number, 10, 20); ok && err == nil && n > 0 {
			return int64(n) << (20 + 10*i), nil
		}
	}
	return 0, errors.New("give a whole number above 0 with MB, GB or TB, as 500MB")
}

// splitList splits a comma-separated list, without empty members.
func splitList(list string) []string {
	var items []string
	for item := range strings.SplitSeq(list, ",") {
		if item = strings.TrimSpace(item); item != "" {
			items = append(items, item)
		}
	}
	return items
}
