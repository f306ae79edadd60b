package store

import (
	"cmp"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

// keys gives the credentials of S3 for each request. The client's own providers are left alone: they choose by the
// environment, run programs and ask other hosts.
type keys func() (credentials.Value, error)

func (k keys) Retrieve() (credentials.Value, error) { return k() }

func (k keys) RetrieveWithCredContext(*credentials.CredContext) (credentials.Value, error) {
	return k()
}

func (keys) IsExpired() bool { return true }

// staticKeys returns the credentials in the environment, or in the file that it names. That file may be replaced at any time.
func staticKeys(get func(string) string) (credentials.Value, error) {
	file := get("AWS_SHARED_CREDENTIALS_FILE")
	if file == "" && get("AWS_PROFILE") != "" {
		file = filepath.Join(get("HOME"), ".aws", "credentials")
	}
	if get("AWS_ACCESS_KEY_ID") == "" && file != "" {
		text, err := os.ReadFile(file)
		if err != nil {
			return credentials.Value{}, fmt.Errorf("read AWS_SHARED_CREDENTIALS_FILE: %w", err)
		}
		values := profile(string(text), cmp.Or(get("AWS_PROFILE"), "default"))
		get = func(name string) string { return values[name] }
	}
	v := credentials.Value{
		AccessKeyID: get("AWS_ACCESS_KEY_ID"), SecretAccessKey: get("AWS_SECRET_ACCESS_KEY"), SessionToken: get("AWS_SESSION_TOKEN"),
		SignerType: credentials.SignatureV4,
	}
	if v.AccessKeyID == "" || v.SecretAccessKey == "" {
		return v, errors.New("no credentials for S3: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or name a file with them in AWS_SHARED_CREDENTIALS_FILE, or choose a role with --s3-credentials")
	}
	return v, nil
}

// profile returns the values in one section of a credentials file, by their names in capitals.
func profile(text, name string) map[string]string {
	values, within := map[string]string{}, false
	for line := range strings.Lines(text) {
		if line = strings.TrimSpace(line); strings.HasPrefix(line, "[") {
			within = line == "["+name+"]"
		} else if key, value, ok := strings.Cut(line, "="); ok && within {
			values[strings.ToUpper(strings.TrimSpace(key))] = strings.TrimSpace(value)
		}
	}
	return values
}
