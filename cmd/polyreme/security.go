package main

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"flag"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"slices"
	"time"

	"polyreme/cluster/trust"
	"polyreme/node"
)

// securityFlags are those of start.
func securityFlags(flags *flag.FlagSet, s *node.Security) {
	flags.BoolVar(&s.Insecure, "insecure", false, "no encryption and no passwords, although other machines can reach the node: for laboratories")
	flags.BoolVar(&s.Secure, "secure", false, "TLS and passwords on loopback addresses too")
	flags.StringVar(&s.Token, "token", "", "token to join with, from polyreme cluster token")
	flags.Func("tls-host", "further names by which clients know the node, separated by commas", func(v string) error { s.Hosts = splitList(v); return nil })
	flags.StringVar(&s.Clients.Cert, "tls-cert", "", "certificate to show to clients (default: one of the cluster's CA)")
	flags.StringVar(&s.Clients.Key, "tls-key", "", "private key of --tls-cert")
	flags.StringVar(&s.Clients.CA, "tls-client-ca", "", "CA of the certificates of clients (default: the cluster's)")
	flags.StringVar(&s.Clients.CRL, "tls-client-crl", "", "revocation lists for the certificates of clients")
	flags.StringVar(&s.Providers.CA, "login-ca", "", "further CAs to trust for LDAP servers and issuers of tokens")
	flags.StringVar(&s.Providers.LDAPPassword, "ldap-password-file", "", "file with the password of ldapbinddn in the rules of polyreme.hba")
	peerFlags(flags, &s.Peers)
	flags.BoolVar(&s.TrustLocal, "trust-local", false, "superusers on this machine need no password; use it when you are locked out")
	flags.BoolVar(&s.OpenMetrics, "open-metrics", false, "/metrics and /readyz need no password")
}

func peerFlags(flags *flag.FlagSet, f *trust.Files) {
	flags.StringVar(&f.Cert, "peer-cert", "", "certificate to show to other nodes, in the place of a token")
	flags.StringVar(&f.Key, "peer-key", "", "private key of --peer-cert")
	flags.StringVar(&f.CA, "peer-ca", "", "CA that signs the certificates of this cluster's nodes, and of no other server")
}

// authority returns the CA in the data directory.
func (e endpoint) authority() (trust.Authority, error) {
	a, err := orEnvironment(e.encryption).Authority(e.dir)
	if a == nil && err == nil {
		err = errors.New("give the data directory of a node that uses TLS with --data DIR")
	}
	return a, err
}

func clusterToken(_ context.Context, args []string, out io.Writer) error {
	flags := newFlags("cluster token", "Print a token with which a node can join. Who has it can have all data.\n\nExample:\n  polyreme cluster token --data n1 --uses 2\n  polyreme cluster token --new-cluster", out)
	var member endpoint
	member.dirFlags(flags, "data directory of a member")
	anew := flags.Bool("new-cluster", false, "for all nodes of a cluster that --bootstrap-expect is to form; it is valid until the CA is rotated")
	life := flags.Duration("ttl", time.Hour, "how long it is valid")
	uses := flags.Uint("uses", 1, "how many nodes can join with it")
	monitor := flags.Bool("monitor", false, "a bearer token for /status, /readyz and /metrics instead")
	if err := parse(flags, args); err != nil {
		return err
	}
	if *anew && flags.NFlag() > 1 {
		return errors.New("--new-cluster goes with no other flag")
	}
	if *anew {
		a, err := trust.NewAuthority()
		if err == nil {
			_, err = fmt.Fprintln(out, a.FoundingToken())
		}
		return err
	}
	if *uses < 1 || *uses > math.MaxUint16 {
		return fmt.Errorf("--uses must be between 1 and %d", math.MaxUint16)
	}
	a, err := member.authority()
	if err == nil {
		_, err = fmt.Fprintln(out, a.Token(map[bool]trust.Purpose{false: trust.Join, true: trust.Monitor}[*monitor], *life, uint16(*uses)))
	}
	return err
}

func clusterCertificate(_ context.Context, args []string, out io.Writer) error {
	flags := newFlags("cluster certificate", "Print a client certificate and its key.\n\nExample:\n  (umask 077; polyreme cluster certificate --data n1 --user shop > shop.pem)", out)
	var member endpoint
	member.dirFlags(flags, "data directory of a member (required)")
	user := flags.String("user", "postgres", "the role")
	life := flags.Duration("ttl", 365*24*time.Hour, "how long it is valid")
	if err := parse(flags, args); err != nil {
		return err
	}
	a, err := member.authority()
	if err != nil {
		return err
	}
	c, err := a.Client(*user, *life)
	if err == nil {
		_, err = out.Write(slices.Concat(trust.PEM(c)))
	}
	return err
}

func clusterRotate(ctx context.Context, args []string, out io.Writer) error {
	flags := newFlags("cluster rotate-ca", "Give the cluster a new CA, in two steps. All nodes must run.\n\nExample:\n  polyreme cluster rotate-ca --data n1", out)
	addr := endpointFlags(flags, "any node")
	finish := flags.Bool("finish", false, "the second step: sign with the new CA, and trust the old one no more")
	if err := parse(flags, args); err != nil {
		return err
	}
	path, done := "/cluster/rotate-ca", "both CAs are trusted: give clients the new "+trust.PublicFile+", and run this again with --finish"
	if *finish {
		path, done = path+"?finish", "rotated"
	}
	_, err := request(ctx, http.MethodPost, *addr, path, nil)
	if err == nil {
		fmt.Fprintln(out, done)
	}
	return err
}

// endpoint is the HTTP port of a node, and how to be let in.
type endpoint struct {
	addr, dir, ca string
	encryption    node.Encryption // of the data directory
	plainPassword bool            // the node has no TLS, and has asked for the password all the same
}

func endpointFlags(flags *flag.FlagSet, of string) *endpoint {
	e := new(endpoint)
	flags.StringVar(&e.addr, "http-addr", node.DefaultHTTPAddr, "HTTP address of "+of)
	flags.StringVar(&e.ca, "ca", "", "with TLS: file of the node's CA; without --data, $PGUSER and $PGPASSWORD let you in")
	e.dirFlags(flags, "with TLS: data directory of a node, whose keys let you in")
	flags.Lookup("config").Usage = "configuration file of a node on this machine, in the place of --http-addr and --data"
	return e
}

// dirFlags are those that name a data directory and its key.
func (e *endpoint) dirFlags(flags *flag.FlagSet, usage string) {
	flags.StringVar(&e.dir, "data", "", usage)
	flags.Func("config", "configuration file of a node on this machine, in the place of --data", e.configure)
	encryptionFlags(flags, &e.encryption)
}

func (e endpoint) String() string { return e.addr }

// client prepares a request. It looks at the data directory each time, since a node that is starting may not have
// written its keys yet.
func (e endpoint) client(r *http.Request) (_ *http.Client, err error) {
	var keys trust.Authority
	if e.dir != "" {
		if keys, err = orEnvironment(e.encryption).Authority(e.dir); err != nil {
			return nil, err
		}
	}
	user, password := cmp.Or(os.Getenv("PGUSER"), "postgres"), os.Getenv("PGPASSWORD")
	if keys == nil && e.ca == "" {
		if password != "" && e.plainPassword {
			r.SetBasicAuth(user, password)
		}
		return http.DefaultClient, e.checkPlain()
	}
	config := new(tls.Config)
	r.URL.Scheme = "https"
	if r.SetBasicAuth(user, password); keys != nil {
		config = keys.ForCommands()
		r.Header.Set("Authorization", "Bearer "+keys.Token(trust.Administer, adminLimit, 0).String())
	}
	if e.ca != "" {
		config = new(tls.Config)
		config.RootCAs, err = trust.ReadPool(e.ca)
	}
	return &http.Client{Transport: &http.Transport{TLSClientConfig: config, DisableKeepAlives: true}}, err
}

// checkPlain keeps a command from going without TLS because --data names the wrong directory.
func (e endpoint) checkPlain() error {
	if e.dir != "" && !node.IsDataDir(e.dir) {
		return fmt.Errorf("%s is not the data directory of a node: correct --data, or start the node", e.dir)
	}
	return nil
}
