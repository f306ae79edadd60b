package node

import (
	"cmp"
	"context"
	"crypto/rand"
	"crypto/tls"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"polyreme/cluster/trust"
	"polyreme/pgsql/auth/password"
	"polyreme/pgsql/catalog"
	"polyreme/pgsql/rowedit"
	"polyreme/pgsql/settings"
	"polyreme/pgsql/types"
	"polyreme/raftlog"
	"polyreme/session/login"
	"polyreme/session/login/provider"
)

// Security says how a node protects itself. One that only its own machine can reach does not, unless it is asked to.
type Security struct {
	Insecure       bool     // no TLS and no passwords, on any address
	Secure         bool     // both, on loopback as well
	Token          string   // with which it joins
	Hosts          []string // by which clients know it, beside its addresses
	Clients, Peers trust.Files
	Providers      provider.Files // for the rules with ldap and oauth
	Password       string         // of the first superuser of a new cluster; "" makes one
	TrustLocal     bool           // superusers on this machine need no password
	OpenMetrics    bool           // nor do /metrics and /readyz
	Out            io.Writer      // is told once how to connect
}

func (c *Config) wantsTLS() bool {
	exposed := slices.ContainsFunc([]string{c.SQLAddr, c.PeerAddr, c.HTTPAddr}, func(addr string) bool { return !isLoopback(hostOf(addr)) })
	return !c.Insecure && (exposed || c.Secure || c.Token != "" || c.Clients != trust.Files{} || c.Peers != trust.Files{})
}

func hostOf(addr string) string {
	host, _, _ := net.SplitHostPort(addr)
	return host
}

// keeper returns the certificates of a node, which gets an authority if it needs one; nil without TLS.
func (c *Config) keeper(hosts ...string) (*trust.Keeper, error) {
	a, err := trust.Load(c.DataDir, c.key)
	switch {
	case err != nil, a == nil && !c.wantsTLS():
		return nil, err
	case a != nil && c.Insecure:
		return nil, errors.New("this node's cluster uses TLS: leave --insecure out. If you are locked out, give --trust-local")
	case a == nil:
		if a, err = c.getAuthority(); err != nil {
			return nil, err
		}
		if err := a.Save(c.DataDir, c.key); err != nil {
			return nil, err
		}
	}
	k := &trust.Keeper{Hosts: append(hosts, c.Hosts...), Clients: c.Clients, Peers: c.Peers, Logger: c.Logger}
	return k, k.Adopt(a)
}

func (c *Config) getAuthority() (trust.Authority, error) {
	switch {
	case c.Peers.CA == "" && len(readMembers(c.DataDir)) > 0 && !c.Secure:
		return nil, errors.New("this node's cluster has no TLS: give --insecure, or see docs/security.md for how it gets it")
	case trust.IsFoundingToken(c.Token):
		return trust.ParseFoundingToken(c.Token)
	case c.Peers.CA != "":
	case c.BootstrapExpect > 0 && c.Token == "":
		return nil, errors.New("nodes that form a cluster need one token: run polyreme cluster token --new-cluster, and give it to all with --token")
	case len(c.Join) > 0 && c.Token == "":
		return nil, errors.New("a node needs a token to join: run polyreme cluster token --data DIR on a member, and give it with --token")
	case len(c.Join) > 0:
		token, failures := trust.ParseToken(c.Token)
		if failures != nil {
			return nil, failures
		}
		for _, addr := range c.expand(c.Join) {
			a, err := trust.Enrol(context.Background(), c.Network.Dial, addr, token)
			if failures = errors.Join(failures, err); err == nil {
				return a, nil
			}
		}
		return nil, fmt.Errorf("join cluster: %w", failures)
	}
	return trust.NewAuthority()
}

// over returns dial with TLS, if there is a keeper.
func over(k *trust.Keeper, dial trust.Dialer) trust.Dialer {
	if k == nil {
		return dial
	}
	return k.Dial(dial)
}

// hosts are the names and addresses that the node knows itself by.
func (n *Node) hosts() []string {
	name, _ := os.Hostname()
	hosts := []string{"localhost", "127.0.0.1", name, hostOf(n.config.SQLAddr), hostOf(advertised(n.config.AdvertiseSQL, n.ports.sql)), hostOf(advertised("", n.ports.http))}
	return slices.DeleteFunc(hosts, func(h string) bool { return h == "" })
}

// secure puts TLS on the peer and HTTP ports, where the node is to have it.
func (n *Node) secure() (err error) {
	n.gate = &login.Gate{Default: login.TrustAll, TrustLocal: n.config.TrustLocal, Secret: func() string { return n.cluster.ClusterID() }, Logger: n.log}
	n.gate.Providers.Files, n.gate.Providers.Dial = n.config.Providers, n.config.Network.Dial
	if n.keeper, err = n.config.keeper(n.hosts()...); err != nil {
		return err
	}
	if n.config.Insecure {
		n.log.Warn("--insecure: nothing is encrypted, and whoever reaches this node may do anything")
	}
	if n.keeper != nil {
		n.gate.Default, n.gate.Revoked = login.Passwords, n.keeper.Revoked
		n.ports.peer = n.keeper.Listen(n.ports.peer, n.spend)
		n.ports.http = tls.NewListener(n.ports.http, &tls.Config{GetConfigForClient: n.httpTLS})
	}
	return nil
}

// httpTLS configures a connection of the HTTP port. A command that has the cluster's keys gets a certificate of the
// cluster's CA, also where other clients get that of --tls-cert.
func (n *Node) httpTLS(hello *tls.ClientHelloInfo) (*tls.Config, error) {
	config := n.clientTLS()
	if hello.ServerName == trust.CommandName {
		config.Certificates = []tls.Certificate{n.keeper.ClusterCertificate()}
	}
	return config, nil
}

func (n *Node) clientTLS() *tls.Config {
	config := n.keeper.ForClients()
	if n.sessions == nil { // it has no settings
		return config
	}
	first := n.sessions.First
	if cat, err := first.Catalogs.Newest(first.Open); err == nil && cat.Setting("ssl_min_protocol_version") == "TLSv1.3" {
		config.MinVersion = tls.VersionTLS13
	}
	return config
}

// spend counts a use of a token in the log, so that all nodes know of it.
func (n *Node) spend(ctx context.Context, t trust.Token) error {
	if !n.serves.Load() {
		return errors.New("this node is starting: try again")
	}
	if n.config.Witness {
		return fmt.Errorf("%w: give the address of another node with --join", errWitness)
	}
	result, _, err := n.cluster.Propose(ctx, &raftlog.Entry{ChangesSchema: true, Operations: []raftlog.Operation{
		raftlog.Define("CREATE TABLE IF NOT EXISTS polyreme_token (id INTEGER PRIMARY KEY, uses INTEGER) STRICT"),
		{
			Kind: raftlog.OpEdit, Counts: true,
			Edit:   &rowedit.Edit{Table: "polyreme_token", Action: rowedit.Put, Set: []string{"uses"}, Where: []string{"id"}, Rule: rowedit.Count},
			Params: []types.Value{types.IntValue(int64(t.Uses)), types.IntValue(int64(binary.BigEndian.Uint64(t.ID[:])))},
		},
	}})
	switch {
	case err != nil:
		return err
	case result.Status != raftlog.Applied:
		return result.Unexpected()
	case result.Statements[0].Changed == 0:
		return errors.New("the token is used up")
	}
	n.log.Info("a node has got the cluster's keys", "token", hex.EncodeToString(t.ID[:]))
	return nil
}

// setPassword gives the first superuser one, where nobody could get in otherwise, and says how to connect.
func (n *Node) setPassword(ctx context.Context) {
	secret, user := cmp.Or(n.config.Password, rand.Text()), ""
	verifier := password.SCRAM(secret, rand.Text(), password.Iterations)
	set := func(s *catalog.Shared) (lacks bool) {
		r := s.RoleByOID(catalog.BootstrapUserOID)
		lacks = s.Setting(settings.HBA) == "" && !slices.ContainsFunc(s.Roles, func(r catalog.Role) bool { return r.Superuser && r.Password != "" })
		if user = ""; lacks || r.Password == verifier {
			user, r.Password = r.Name, verifier
		}
		return lacks
	}
	for n.sessions.First.Change(ctx, set) != nil {
		select {
		case <-time.After(20 * time.Millisecond):
		case <-ctx.Done():
			return
		}
	}
	if user == "" || n.config.Out == nil {
		return
	}
	if n.config.Password == "" {
		fmt.Fprintf(n.config.Out, "\nThe password of %s, which is shown only now: %s\n", user, secret)
	}
	fmt.Fprintf(n.config.Out, "\nConnect:    psql 'postgres://%s@%s/postgres?sslmode=verify-full&sslrootcert=%s'\nConsole:    https://%s/\nAdd a node: polyreme cluster token --data %s\n\n",
		user, advertised(n.config.AdvertiseSQL, n.ports.sql), filepath.Join(n.config.DataDir, trust.PublicFile), advertised("", n.ports.http), n.config.DataDir)
}

// guarded lets those through to the HTTP port who have a token or a password.
func (n *Node) guarded(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if err := n.mayRequest(r); err != nil {
			w.Header().Set("WWW-Authenticate", `Basic realm="polyreme"`)
			fail(w, http.StatusUnauthorized, err)
			return
		}
		grantRank(r, rankFor(r.URL.Path))
		next.ServeHTTP(w, r)
	})
}

// rankFor returns who may ask for a path of the HTTP port.
func rankFor(path string) rank {
	switch path {
	case "/healthz", "/ca.crt":
		return stranger
	case "/metrics", "/readyz", "/status", "/doctor":
		return guest
	}
	return administrator
}

func (n *Node) mayRequest(r *http.Request) error {
	figures := r.URL.Path == "/metrics" || r.URL.Path == "/readyz"
	if n.keeper == nil || rankFor(r.URL.Path) == stranger || figures && n.config.OpenMetrics {
		return nil
	}
	enough := trust.Administer
	if rankFor(r.URL.Path) == guest {
		enough = trust.Monitor
	}
	if token, ok := strings.CutPrefix(r.Header.Get("Authorization"), "Bearer "); ok {
		_, err := n.keeper.Authority().Check(token, trust.Administer, enough)
		return err
	}
	if n.config.Witness {
		return errors.New("a token is needed: a witness knows no roles")
	}
	user, given, ok := r.BasicAuth()
	if !ok {
		return errors.New("a token or the password of a role is needed")
	}
	shared, err := n.sessions.Shared(r.Context())
	if err != nil {
		return err
	}
	role, err := n.gate.ByPassword(r.Context(), shared, r.RemoteAddr, user, given)
	if err == nil && !role.Superuser && (enough != trust.Monitor || !shared.ActsAs(role.OID, catalog.MonitorRole)) {
		err = errors.New("permission denied")
	}
	return err
}
