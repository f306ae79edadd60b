package store

import (
	"cmp"
	"context"
	"encoding/json"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"os"
	"strings"
	"sync/atomic"
	"time"

	"github.com/minio/minio-go/v7/pkg/credentials"

	"polyreme/archive/location"
)

// The sources of the credentials of S3.
const (
	FromEnvironment = "environment"  // keys in variables or in a file (keys.go)
	FromWebIdentity = "web-identity" // STS gives them for the token of a service account
	FromContainer   = "container"    // the agent of ECS or of EKS Pod Identity has them
	FromInstance    = "instance"     // the metadata service of EC2 has them
)

const (
	// roleLimit is how long a source may take. It is below StallLimit, so that the error names the source.
	roleLimit = 5 * time.Second
	// renewBefore is how long before their end credentials are renewed, and renewPause the time between two attempts.
	renewBefore = 5 * time.Minute
	renewPause  = 10 * time.Second

	roleBytesMax = 64 << 10
)

// Role gets temporary credentials, and keeps them for all stores of a process. It asks the one source that the operator
// has chosen, and knows the address of no metadata service by itself. Its methods may be called from any goroutine.
type Role struct {
	Source   string // is one of the sources; "" is FromEnvironment
	Metadata string // is the URL of the metadata service, where the environment names none

	held atomic.Pointer[temporary]
}

// temporary is an answer of a source. All three use these names.
type temporary struct {
	AccessKeyID     string `json:"AccessKeyId" xml:"AccessKeyId"`
	SecretAccessKey string
	Token           string `xml:"SessionToken"`
	Expiration      time.Time

	asked time.Time // when the source was asked last
}

// Check tells what is wrong with the choice, or missing in an environment. It makes no request.
func (r *Role) Check(getenv func(string) string) error {
	_, err := r.address(getenv)
	return err
}

// address returns the URL of the source, or "" for FromEnvironment.
func (r *Role) address(getenv func(string) string) (string, error) {
	var base, path string
	switch cmp.Or(r.Source, FromEnvironment) {
	case FromEnvironment:
		return "", nil
	case FromWebIdentity:
		if getenv("AWS_WEB_IDENTITY_TOKEN_FILE") == "" || getenv("AWS_ROLE_ARN") == "" {
			return "", errors.New("--s3-credentials web-identity needs AWS_WEB_IDENTITY_TOKEN_FILE and AWS_ROLE_ARN in the environment")
		}
		base = cmp.Or(getenv("AWS_ENDPOINT_URL_STS"), getenv("AWS_ENDPOINT_URL"), "https://sts."+defaultRegion(getenv)+".amazonaws.com")
	case FromContainer:
		if path = getenv("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI"); path == "" && getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI") != "" {
			return getenv("AWS_CONTAINER_CREDENTIALS_FULL_URI"), nil
		} else if base = r.Metadata; base == "" || !strings.HasPrefix(path, "/") {
			return "", errors.New("--s3-credentials container needs AWS_CONTAINER_CREDENTIALS_FULL_URI, or AWS_CONTAINER_CREDENTIALS_RELATIVE_URI and --s3-metadata-url")
		}
	case FromInstance:
		if base = cmp.Or(r.Metadata, getenv("AWS_EC2_METADATA_SERVICE_ENDPOINT")); base == "" {
			return "", errors.New("--s3-credentials instance needs the address of the metadata service in --s3-metadata-url: see docs/stores.md")
		} else if strings.EqualFold(getenv("AWS_EC2_METADATA_DISABLED"), "true") {
			return "", errors.New("--s3-credentials instance needs the metadata service, which AWS_EC2_METADATA_DISABLED forbids")
		}
	default:
		return "", fmt.Errorf("--s3-credentials is %s, %s, %s or %s", FromEnvironment, FromWebIdentity, FromContainer, FromInstance)
	}
	endpoint, err := location.ParseEndpoint(base)
	if err != nil {
		return "", fmt.Errorf("the address for --s3-credentials %s is not https://HOST[:PORT] or http://HOST[:PORT]", r.Source)
	}
	return endpoint.String() + path, nil
}

// keys returns what signs the requests of a store. It takes a nil Role.
func (r *Role) keys(getenv func(string) string) (keys, error) {
	if r == nil || cmp.Or(r.Source, FromEnvironment) == FromEnvironment {
		_, err := staticKeys(getenv)
		return func() (credentials.Value, error) { return staticKeys(getenv) }, err
	}
	return func() (credentials.Value, error) {
		t, err := r.current(getenv)
		if err != nil {
			return credentials.Value{}, fmt.Errorf("no credentials for S3 by --s3-credentials %s: %w", r.Source, err)
		}
		return credentials.Value{AccessKeyID: t.AccessKeyID, SecretAccessKey: t.SecretAccessKey, SessionToken: t.Token, SignerType: credentials.SignatureV4}, nil
	}, r.Check(getenv)
}

// current renews the credentials if that is due. The old ones serve until their end while the source fails.
func (r *Role) current(getenv func(string) string) (*temporary, error) {
	held := r.held.Load()
	valid := func(t *temporary) bool { return t != nil && time.Until(t.Expiration) > 0 }
	if valid(held) && (time.Until(held.Expiration) > renewBefore || time.Since(held.asked) < renewPause) {
		return held, nil
	}
	next, err := r.fetch(getenv)
	if err == nil && !valid(next) {
		err = fmt.Errorf("those that it gives have expired at %s: check the clock", next.Expiration.UTC().Format(time.DateTime))
	}
	if err != nil && !valid(held) {
		return nil, err
	} else if err != nil {
		next = new(*held)
	}
	next.asked = time.Now()
	r.held.Store(next)
	return next, nil
}

func (r *Role) fetch(getenv func(string) string) (*temporary, error) {
	address, err := r.address(getenv)
	if err != nil {
		return nil, err
	}
	transport, err := newTransport(strings.HasPrefix(address, "https:"), getenv)
	if err != nil {
		return nil, err
	}
	defer transport.CloseIdleConnections()
	if r.Source != FromWebIdentity { // A proxy would answer with its own role.
		transport.Proxy = nil
	}
	ctx, done := context.WithTimeout(context.Background(), roleLimit)
	defer done()
	q, t := questions{ctx, transport, address, getenv}, new(temporary)
	switch r.Source {
	case FromWebIdentity:
		err = q.webIdentity(t)
	case FromContainer:
		err = q.container(t)
	default:
		err = q.instance(t)
	}
	if err == nil && (t.AccessKeyID == "" || t.SecretAccessKey == "") {
		err = errors.New("its answer has no keys")
	}
	return t, err
}

// questions are those of one fetch.
type questions struct {
	ctx       context.Context
	transport http.RoundTripper
	address   string
	getenv    func(string) string
}

// webIdentity is the action AssumeRoleWithWebIdentity of STS. The token is read each time, since Kubernetes replaces it.
func (q questions) webIdentity(t *temporary) error {
	token, err := os.ReadFile(q.getenv("AWS_WEB_IDENTITY_TOKEN_FILE"))
	if err != nil {
		return fmt.Errorf("read AWS_WEB_IDENTITY_TOKEN_FILE: %w", err)
	}
	form := url.Values{
		"Action": {"AssumeRoleWithWebIdentity"}, "Version": {"2011-06-15"}, "RoleArn": {q.getenv("AWS_ROLE_ARN")},
		"RoleSessionName": {cmp.Or(q.getenv("AWS_ROLE_SESSION_NAME"), "polyreme")}, "WebIdentityToken": {strings.TrimSpace(string(token))},
	}
	body, err := q.ask(http.MethodPost, "/", form.Encode(), "Content-Type", "application/x-www-form-urlencoded")
	if err != nil {
		return err
	}
	return xml.Unmarshal(body, &struct {
		Credentials *temporary `xml:"AssumeRoleWithWebIdentityResult>Credentials"`
	}{t})
}

func (q questions) container(t *temporary) error {
	token := q.getenv("AWS_CONTAINER_AUTHORIZATION_TOKEN")
	if file := q.getenv("AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE"); file != "" {
		text, err := os.ReadFile(file)
		if err != nil {
			return fmt.Errorf("read AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE: %w", err)
		}
		token = strings.TrimSpace(string(text))
	}
	body, err := q.ask(http.MethodGet, "", "", "Authorization", token)
	if err != nil {
		return err
	}
	return json.Unmarshal(body, t)
}

// instance speaks version 2 of the metadata service, which first gives a token for the other questions.
func (q questions) instance(t *temporary) error {
	const roles, header = "/latest/meta-data/iam/security-credentials/", "X-Aws-Ec2-Metadata-Token"
	token, err := q.ask(http.MethodPut, "/latest/api/token", "", header+"-Ttl-Seconds", "60")
	if err != nil {
		return err
	}
	names, err := q.ask(http.MethodGet, roles, "", header, string(token))
	if err != nil {
		return fmt.Errorf("find the role of the instance: %w", err)
	}
	name, _, _ := strings.Cut(string(names), "\n")
	body, err := q.ask(http.MethodGet, roles+url.PathEscape(strings.TrimSpace(name)), "", header, string(token))
	if err != nil {
		return err
	}
	return json.Unmarshal(body, t)
}

// ask makes one request with a header, and follows no redirection.
func (q questions) ask(method, path, content, header, value string) ([]byte, error) {
	request, err := http.NewRequestWithContext(q.ctx, method, q.address+path, strings.NewReader(content))
	if err != nil {
		return nil, err
	}
	if value != "" {
		request.Header.Set(header, value)
	}
	answer, err := q.transport.RoundTrip(request)
	if err != nil {
		return nil, fmt.Errorf("%s does not answer: %s", request.URL.Host, err.Error()) // Its time limit is not that of the store's request.
	}
	defer answer.Body.Close()
	body, err := io.ReadAll(io.LimitReader(answer.Body, roleBytesMax))
	if answer.StatusCode == http.StatusOK {
		return body, err
	}
	var refusal struct {
		Code string `xml:"Error>Code"`
	}
	_ = xml.Unmarshal(body, &refusal) // Only STS gives a code.
	return nil, errors.New(strings.TrimSpace(fmt.Sprintf("%s answers %d %.64s", request.URL.Host, answer.StatusCode, refusal.Code)))
}
