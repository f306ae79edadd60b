package publisher

import (
	"context"
	"errors"
	"maps"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"polyreme/pgwire/pgerr"
)

func TestParse(t *testing.T) {
	for text, want := range map[string]Info{
		"": {},
		` host = a  port=1 password='it\'s \\ ' user=`:       {"host": "a", "port": "1", "password": `it's \ `, "user": ""},
		`password=a\ b dbname=''`:                            {"password": "a b", "dbname": ""},
		"postgresql://u:p%40+@a:1,[::1],b:2/d?sslmode=allow": {"user": "u", "password": "p@+", "host": "a,::1,b", "port": "1,,2", "dbname": "d", "sslmode": "allow"},
		"postgres:///d?host=a":                               {"dbname": "d", "host": "a"},
		"password=postgresql://x":                            {"password": "postgresql://x"},
	} {
		got, err := Parse(text)
		if again, _ := Parse(got.String()); err != nil || !maps.Equal(got, want) || !maps.Equal(again, want) {
			t.Errorf("Parse(%q) = %v, %v, and then %v; want %v", text, got, err, again, want)
		}
	}
}

// TestRefusals: nothing is dialed for a connection string that needs the node's machine, and no error has the password.
func TestRefusals(t *testing.T) {
	dial := func(_ context.Context, addr string) (net.Conn, error) {
		t.Errorf("%s is dialed", addr)
		return nil, net.ErrClosed
	}
	for text, code := range map[string]string{
		"password=secret":                     pgerr.ConnectionFailure,
		"password=secret host=/tmp":           pgerr.ConnectionFailure,
		"password=secret host=a,":             pgerr.ConnectionFailure,
		"password=secret host=a port=x":       pgerr.ConnectionFailure,
		"password=secret host=a sslmode=x":    pgerr.ConnectionFailure,
		"password=secret host=a service=s":    pgerr.FeatureNotSupported,
		"password=secret host=a passfile=f":   pgerr.FeatureNotSupported,
		"password=secret host=a sslkey=a.key": pgerr.FeatureNotSupported,
		"host=a password='secret":             pgerr.SyntaxError,
		"postgres://u:secret%@a":              pgerr.SyntaxError,
	} {
		if _, err := Connect(t.Context(), dial, text, "s", "owner"); pgerr.Code(err) != code || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s gives %v, want %s", text, err, code)
		}
	}
}

func TestNothingOfTheEnvironment(t *testing.T) {
	home := t.TempDir()
	if err := errors.Join(os.WriteFile(filepath.Join(home, ".pgpass"), []byte("*:*:*:*:from-a-file\n"), 0o600), os.Mkdir(filepath.Join(home, ".postgresql"), 0o700),
		os.WriteFile(filepath.Join(home, ".postgresql", "root.crt"), []byte("junk"), 0o600)); err != nil {
		t.Fatal(err)
	}
	t.Setenv("HOME", home)
	for name := range strings.FieldsSeq(`HOST PORT DATABASE USER PASSWORD PASSFILE CONNECT_TIMEOUT SSLMODE SSLKEY SSLCERT SSLCERTMODE SSLSNI SSLROOTCERT
		SSLNEGOTIATION TARGETSESSIONATTRS SERVICE SERVICEFILE MINPROTOCOLVERSION MAXPROTOCOLVERSION CHANNELBINDING REQUIREAUTH`) {
		t.Setenv("PG"+name, "junk")
	}
	for _, passfile := range []string{"junk", ""} {
		t.Setenv("PGPASSFILE", passfile)
		c, err := Info{"host": "a"}.config("owner")
		if err != nil || c.Host != "a" || c.Port != 5432 || c.User != "owner" || c.Database != "owner" || c.Password != "" || c.TLSConfig.RootCAs != nil {
			t.Fatalf("the configuration is %+v (%v)", c, err)
		}
	}
}

// FuzzDecode: no message makes the decoder panic, and none is taken that ends too soon.
func FuzzDecode(f *testing.F) {
	for _, message := range []string{
		"B\x00\x00\x00\x00\x00\x00\x00\x01\x00\x00\x00\x00\x00\x00\x00\x02",
		"R\x00\x00\x00\x01s\x00t\x00d\x00\x01\x01id\x00\x00\x00\x00\x17\xff\xff\xff\xff",
		"U\x00\x00\x00\x01K\x00\x01t\x00\x00\x00\x011N\x00\x02ut\x00\x00\x00\x012",
		"T\x00\x00\x00\x01\x02\x00\x00\x00\x01",
	} {
		for n := range len(message) + 1 {
			if _, err := decode([]byte(message[:n])); (err == nil) != (n == len(message)) {
				f.Errorf("%q gives %v", message[:n], err)
			}
		}
		f.Add([]byte(message))
	}
	f.Add([]byte("I\x00\x00\x00\x01N\xff\xfft\xff\xff\xff\xff"))
	f.Fuzz(func(_ *testing.T, data []byte) { _, _ = decode(data) })
}
