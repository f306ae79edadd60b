package node

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"os"
	"strings"
	"time"

	"polyreme/archive/store"
	"polyreme/cluster"
	"polyreme/cluster/trust"
	"polyreme/memory"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/level"
	"polyreme/pgsql/settings"
	"polyreme/raftlog"
	"polyreme/raftlog/atrest"
	"polyreme/service/diskspace"
)

// Config configures a node.
type Config struct {
	DataDir       string
	Name          string // default: the host's name
	Zone          string // where the node stands, for polyreme.leader_zones
	SQLAddr       string
	PeerAddr      string
	HTTPAddr      string
	SocketDir     string   // for a Unix socket beside SQLAddr; "" for none
	AdvertisePeer string   // the peer address as other nodes dial it; default PeerAddr
	AdvertiseSQL  string   // the SQL address as clients dial it; default SQLAddr
	Join          []string // peer addresses of the cluster to join; none: bootstrap
	// BootstrapExpect, if not 0, is how many new nodes at the addresses of Join form a cluster where there is none.
	BootstrapExpect int
	NonVoter        bool
	// ReplaceAfter, if not 0, makes the node a spare: a non-voter that takes the place of a voter which has been dead for so long.
	ReplaceAfter time.Duration
	// Witness makes it a node that votes and keeps the log, and has no database.
	Witness bool
	// Locale is that of the databases of a cluster which the node begins, as libc or ICU names it; "" is C.
	Locale string
	// Level is that of the same databases.
	Level level.Level
	// ExtensionDir has the control files and scripts of extensions that are only SQL; "" for none.
	ExtensionDir string
	// Archive, if not "", becomes the setting polyreme.archive of a cluster that has none.
	Archive string
	// StandbyOf, if not "", makes the node a standby that follows the archive at this location.
	StandbyOf string
	// RestoreFrom, if not "", is an archive of which the founder of BootstrapExpect makes its cluster, as of RestoreAt unless that is zero.
	RestoreFrom string
	RestoreAt   time.Time
	// S3Role, if set, may name another source of the credentials of S3 than the environment.
	S3Role *store.Role
	// DiskReserve is how many bytes of the disk are kept from writes that add data; 0 is the default.
	DiskReserve int64
	// Memory is the budget of the process, or nil for none.
	Memory *memory.Budget
	// Disk, if set, measures the disk in the place of the system: simulations fill it.
	Disk func() diskspace.Disk
	Security
	Encryption Encryption
	Supervisor Supervisor
	Logger     *slog.Logger
	Timing     cluster.Timing
	// Network is how the node listens and dials; nil is TCP.
	Network Network
	// LogSegmentBytes is the size of the raft log's files; 0 is the default.
	LogSegmentBytes int
	// Knows is the newest version of the log that the node knows; 0 is that of its release.
	// Simulations make a node of an older release by it.
	Knows raftlog.Version
	// Forgetful is sqlfsm.Config.Forgetful: simulations have one such node.
	Forgetful bool
	// StateMachine, if set, puts something around the state machine: simulations slow
	// it down.
	StateMachine func(cluster.FSM) cluster.FSM
	// WrapStore, if set, puts something around the store of an archive: simulations make it fail.
	WrapStore func(store.Store) store.Store
	// Now, if set, is the time of day for the log and the archive: simulations give nodes wrong clocks.
	Now func() time.Time

	key *atrest.Key // is the key of the data directory once that is unlocked; nil for a plain one
}

// Network is how a node listens and dials.
type Network interface {
	Listen(addr string) (net.Listener, error)
	Dial(ctx context.Context, addr string) (net.Conn, error)
	// Resolve returns the address records of a name.
	Resolve(ctx context.Context, host string) ([]string, error)
}

// tcp is the network of the machine.
type tcp struct{}

func (tcp) Listen(addr string) (net.Listener, error) { return net.Listen("tcp", addr) }

func (tcp) Dial(ctx context.Context, addr string) (net.Conn, error) {
	var d net.Dialer
	return d.DialContext(ctx, "tcp", addr)
}

func (tcp) Resolve(ctx context.Context, host string) ([]string, error) {
	return net.DefaultResolver.LookupHost(ctx, host)
}

// expand returns all addresses that some stand for.
func (c *Config) expand(addrs []string) []string {
	return cluster.Resolver(c.Network.Resolve).Expand(context.Background(), addrs...)
}

// Default addresses.
const (
	DefaultSQLAddr  = "127.0.0.1:5432"
	DefaultPeerAddr = "127.0.0.1:7432"
	DefaultHTTPAddr = "127.0.0.1:8432"
)

// check validates the configuration and fills in defaults.
func (c *Config) check() error {
	if c.DataDir == "" {
		return fmt.Errorf("no data directory: give one with --data DIR")
	}
	for _, a := range []struct {
		flag string
		addr *string
		def  string
	}{
		{"--sql-addr", &c.SQLAddr, DefaultSQLAddr},
		{"--peer-addr", &c.PeerAddr, DefaultPeerAddr},
		{"--http-addr", &c.HTTPAddr, DefaultHTTPAddr},
	} {
		if *a.addr == "" {
			*a.addr = a.def
		}
		if err := CheckAddress(a.flag, *a.addr); err != nil {
			return err
		}
	}
	if err := c.checkAddresses(); err != nil {
		return err
	}
	if c.Locale != "" {
		if _, err := catalog.LocaleNamed(c.Locale).Locale(true); err != nil {
			return fmt.Errorf("--locale %s: %w: give a name such as en_US.UTF-8 or de-AT", c.Locale, err)
		}
	}
	if _, err := settings.ForCluster(settings.Archive, c.Archive); err != nil {
		return fmt.Errorf("--archive: %w", err)
	}
	if _, err := os.ReadDir(c.ExtensionDir); c.ExtensionDir != "" && err != nil {
		return fmt.Errorf("--extension-dir takes a directory with control files: %w", err)
	}
	if strings.ContainsFunc(c.Zone, func(r rune) bool { return r == ',' || r <= ' ' }) {
		return errors.New("--zone takes one name without commas or blanks, as eu-west-1a")
	}
	if c.S3Role != nil {
		if err := c.S3Role.Check(os.Getenv); err != nil {
			return err
		}
	}
	if c.ReplaceAfter != 0 && c.ReplaceAfter < time.Second {
		return errors.New("--replace-after takes a second at least: give a time that is longer than a restart, as 10m")
	}
	if c.Witness && c.NonVoter && c.ReplaceAfter == 0 {
		return errors.New("a witness is there for its vote: leave --non-voter out")
	}
	c.NonVoter = c.NonVoter || c.ReplaceAfter != 0
	if c.BootstrapExpect < 0 || c.BootstrapExpect > 0 && len(c.Join) == 0 {
		return errors.New("--bootstrap-expect takes the number of nodes, and needs the peer addresses of all of them with --join")
	}
	switch {
	case c.StandbyOf != "" && (len(c.Join) > 0 || c.Witness || c.NonVoter || c.Archive != ""):
		return errors.New("a standby is in no cluster: --standby-of goes with none of --join, --witness, --non-voter and --archive")
	case c.RestoreFrom == "" && !c.RestoreAt.IsZero():
		return errors.New("--restore-at needs --restore-from")
	case c.RestoreFrom != "" && c.BootstrapExpect == 0:
		return errors.New("--restore-from needs --bootstrap-expect: for a single node, run polyreme restore")
	case c.RestoreFrom != "" && c.RestoreFrom == c.Archive:
		return errors.New("a restored cluster cannot write to the archive of the old one: give --archive a new place")
	}
	if p := c.Peers; p != (trust.Files{}) && (p.Cert == "" || p.Key == "" || p.CA == "") {
		return errors.New("give --peer-cert, --peer-key and --peer-ca together")
	}
	if c.Insecure && (c.Secure || c.Token != "" || c.Clients != trust.Files{} || c.Peers != trust.Files{}) {
		return errors.New("--insecure goes with no flag about TLS: leave one out")
	}
	if err := c.Providers.Check(); err != nil {
		return err
	}
	if c.Network == nil {
		c.Network = tcp{}
	}
	if c.Logger == nil {
		c.Logger = slog.New(slog.DiscardHandler)
	}
	return nil
}

// checkFounder refuses flags that only a node which joins can obey, when the node is to begin a new cluster.
func (c *Config) checkFounder() error {
	const remedy = "give the peer address of a member with --join"
	switch {
	case len(c.Join) > 0, c.StandbyOf != "" && (c.Token == "" || trust.IsFoundingToken(c.Token)):
	case c.Witness:
		return errors.New("a witness cannot begin a cluster: " + remedy)
	case c.NonVoter:
		return errors.New("a node with --non-voter or --replace-after cannot begin a cluster: " + remedy)
	case c.Token != "":
		return errors.New("a token (--token or POLYREME_TOKEN) is for joining a cluster: " + remedy + ", or leave the token out to begin a new one")
	}
	return nil
}

func isLoopback(host string) bool {
	if host == "localhost" {
		return true
	}
	ip := net.ParseIP(host)
	return ip != nil && ip.IsLoopback()
}

// advertised gives the address to tell others: the configured one, else that
// of the listener, whose port may have been chosen by the system. One that listens
// on all addresses of the machine is told of by the first that others may reach.
func advertised(configured string, l net.Listener) string {
	if configured != "" {
		return configured
	}
	host, port, err := net.SplitHostPort(l.Addr().String())
	if ip := net.ParseIP(host); err != nil || ip == nil || !ip.IsUnspecified() {
		return l.Addr().String()
	}
	addrs, err := net.InterfaceAddrs()
	if err != nil {
		return l.Addr().String()
	}
	for _, a := range addrs {
		if n, ok := a.(*net.IPNet); ok && n.IP.IsGlobalUnicast() {
			return net.JoinHostPort(n.IP.String(), port)
		}
	}
	return l.Addr().String()
}
