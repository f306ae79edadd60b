package store

import (
	"cmp"
	"context"
	"crypto/x509"
	"fmt"
	"io"
	"net/http"
	"os"

	"github.com/minio/minio-go/v7"

	"polyreme/archive/location"
)

// withDefaults fills in the region and the endpoint that a location does not name. It reads the variables that Amazon's own
// tools read, in their order.
func withDefaults(l location.Location, getenv func(string) string) (_ location.Location, err error) {
	l.Region = cmp.Or(l.Region, defaultRegion(getenv))
	if l.Endpoint != nil {
		return l, nil
	}
	for _, name := range []string{"AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL"} {
		if text := getenv(name); text != "" {
			if l.Endpoint, err = location.ParseEndpoint(text); err != nil {
				return l, fmt.Errorf("%s: %w", name, err)
			}
			return l, nil
		}
	}
	if l.Endpoint, err = location.ParseEndpoint("https://s3." + l.Region + ".amazonaws.com"); err != nil {
		return l, fmt.Errorf("%q is not the name of a region", l.Region)
	}
	return l, nil
}

func defaultRegion(getenv func(string) string) string {
	return cmp.Or(getenv("AWS_REGION"), getenv("AWS_DEFAULT_REGION"), "us-east-1")
}

// newTransport returns a transport that trusts the system's CAs, and those in SSL_CERT_FILE and AWS_CA_BUNDLE.
func newTransport(secure bool, getenv func(string) string) (*http.Transport, error) {
	transport, err := minio.DefaultTransport(secure)
	bundle := getenv("AWS_CA_BUNDLE")
	if err != nil || !secure || bundle == "" {
		return transport, err
	}
	certificates, err := os.ReadFile(bundle)
	if err != nil {
		return nil, fmt.Errorf("read AWS_CA_BUNDLE: %w", err)
	}
	config := transport.TLSClientConfig
	if config.RootCAs == nil {
		if config.RootCAs, err = x509.SystemCertPool(); err != nil {
			config.RootCAs = x509.NewCertPool()
		}
	}
	if !config.RootCAs.AppendCertsFromPEM(certificates) {
		return nil, fmt.Errorf("AWS_CA_BUNDLE: %s has no certificate in PEM", bundle)
	}
	return transport, nil
}

// reporting is a transport that tells the watchdog of a request whenever bytes of it, or of its answer, have moved.
type reporting struct{ http.RoundTripper }

func (t reporting) RoundTrip(r *http.Request) (*http.Response, error) {
	if r.Body != nil && r.Body != http.NoBody {
		r = r.Clone(r.Context())
		r.Body = reportingBody{r.Body, r.Context()}
	}
	answer, err := t.RoundTripper.RoundTrip(r)
	if err == nil {
		answer.Body = reportingBody{answer.Body, r.Context()}
	}
	return answer, err
}

type reportingBody struct {
	io.ReadCloser
	ctx context.Context // of the request
}

func (b reportingBody) Read(p []byte) (int, error) {
	defer progressed(b.ctx)
	return b.ReadCloser.Read(p)
}
