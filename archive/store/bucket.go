package store

import (
	"bytes"
	"cmp"
	"context"
	"crypto/md5"
	"crypto/tls"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"net/http"
	"strings"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"polyreme/archive/location"
)

// settleTime is how long Create waits for a rival's write, on a server that does not write conditionally.
const settleTime = 2 * time.Second

// bucket is a place in an S3 bucket. It keeps to what all such servers have: path-style addresses, signatures of version 4,
// Content-MD5, and listings of version 2. It needs no upload in parts and no newer checksum, and uses conditional writes
// where the server has them.
type bucket struct {
	client    minio.Core
	transport *http.Transport
	name      string
	prefix    string
}

func openBucket(l location.Location, getenv func(string) string, role *Role) (*bucket, error) {
	signer, err := role.keys(getenv)
	if err != nil {
		return nil, err
	}
	l, err = withDefaults(l, getenv)
	if err != nil {
		return nil, err
	}
	transport, err := newTransport(l.Endpoint.Scheme == "https", getenv)
	if err != nil {
		return nil, err
	}
	client, err := newClient(l, signer, reporting{transport})
	return &bucket{minio.Core{Client: client}, transport, l.Bucket, l.Prefix}, err
}

// newClient returns a client that sends each request once, to the endpoint of the location.
func newClient(l location.Location, signer keys, transport http.RoundTripper) (*minio.Client, error) {
	client, err := minio.New(l.Endpoint.Host, &minio.Options{
		Creds: credentials.New(signer), Secure: l.Endpoint.Scheme == "https", Transport: transport,
		Region: l.Region, BucketLookup: minio.BucketLookupPath, MaxRetries: 1,
	})
	if err == nil { // by default the client replaces Amazon's host by a dual-stack name, which firewalls and VPC endpoints do not know
		client.SetS3EnableDualstack(strings.Contains(l.Endpoint.Host, ".dualstack."))
	}
	return client, err
}

// Create writes under the condition that there is no such object. A second write of the same kind must then be refused. If it
// is not, the server ignores conditions, and the object belongs to the caller who finds its own data there a little later.
func (b *bucket) Create(ctx context.Context, name string, data []byte) error {
	var absent minio.PutObjectOptions
	absent.SetMatchETagExcept("*")
	err := b.put(ctx, name, data, absent)
	if err == nil {
		if err = b.put(ctx, name, data, absent); minio.ToErrorResponse(err).StatusCode == http.StatusPreconditionFailed {
			return nil
		}
	}
	switch minio.ToErrorResponse(err).StatusCode {
	case http.StatusPreconditionFailed:
		return fs.ErrExist
	case http.StatusNotImplemented:
		err = b.put(ctx, name, data, minio.PutObjectOptions{})
	}
	if err != nil {
		return explain(err)
	}
	select {
	case <-time.After(settleTime):
	case <-ctx.Done():
		return context.Cause(ctx)
	}
	found, err := b.Get(ctx, name)
	if err == nil && !bytes.Equal(found, data) {
		return fs.ErrExist
	}
	return err
}

func (b *bucket) Put(ctx context.Context, name string, data []byte) error {
	return explain(b.put(ctx, name, data, minio.PutObjectOptions{}))
}

func (b *bucket) put(ctx context.Context, name string, data []byte, options minio.PutObjectOptions) error {
	sum := md5.Sum(data) // the server checks it, and a bucket with object lock wants it
	options.DisableContentSha256 = true
	_, err := b.client.PutObject(ctx, b.name, b.prefix+name, bytes.NewReader(data), int64(len(data)), base64.StdEncoding.EncodeToString(sum[:]), "", options)
	return err
}

func (b *bucket) Get(ctx context.Context, name string) ([]byte, error) {
	data, err := b.get(ctx, name)
	return data, explain(err)
}

func (b *bucket) get(ctx context.Context, name string) ([]byte, error) {
	body, info, _, err := b.client.GetObject(ctx, b.name, b.prefix+name, minio.GetObjectOptions{})
	if err != nil {
		return nil, err
	}
	defer body.Close()
	data := bytes.NewBuffer(make([]byte, 0, min(max(info.Size, 0), ObjectBytesMax)+bytes.MinRead))
	n, err := data.ReadFrom(io.LimitReader(body, ObjectBytesMax+1))
	if n > ObjectBytesMax {
		return nil, errTooLarge
	}
	return data.Bytes(), err
}

func (b *bucket) List(ctx context.Context, folder, after string) iter.Seq2[Object, error] {
	return func(yield func(Object, error) bool) {
		options := minio.ListObjectsOptions{Prefix: b.prefix + folder}
		if after != "" && after != folder { // a server that keeps objects in directories takes a folder's name for all that is in it
			options.StartAfter = b.prefix + after
		}
		var err error
		for o := range b.client.ListObjectsIter(ctx, b.name, options) {
			if err = o.Err; err != nil {
				break
			}
			// Consoles make an object for a folder.
			if o.Key != options.Prefix && !yield(Object{strings.TrimPrefix(o.Key, b.prefix), o.Size, o.LastModified}, nil) {
				return
			}
		}
		if err := cmp.Or(err, ctx.Err()); err != nil { // at the end of ctx the client ends a listing without a word
			yield(Object{}, explain(err))
		}
	}
}

func (b *bucket) Delete(ctx context.Context, name string) error {
	if err := explain(b.client.RemoveObject(ctx, b.name, b.prefix+name, minio.RemoveObjectOptions{})); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func (b *bucket) Close() { b.transport.CloseIdleConnections() }

// explain makes one line of a failure, and marks those that may pass.
func explain(err error) error {
	answer := minio.ToErrorResponse(err)
	status := answer.StatusCode
	switch {
	case err == nil, errors.Is(err, errTooLarge), errors.Is(err, context.Canceled), errors.As(err, new(*tls.CertificateVerificationError)):
		return err
	case answer.Code == "": // no answer, or half of one
		return unavailable(err)
	case status >= http.StatusBadRequest && answer.XMLName.Local == "": // the client has made up a code, such as NoSuchKey for any 404
		err = fmt.Errorf("the answer %d %s is not one of S3: check the endpoint, and any proxy before it", status, http.StatusText(status))
		if status == http.StatusNotFound {
			return unavailable(err)
		}
	case answer.Code == minio.NoSuchKey:
		return fs.ErrNotExist
	default:
		err = fmt.Errorf("the store answers %s (%s)", answer.Code, strings.Join(strings.Fields(err.Error()), " "))
	}
	if mayPass(answer) {
		return unavailable(err)
	}
	return err
}

// mayPass reports whether a refusal is about the state of the server, and not about the request.
func mayPass(answer minio.ErrorResponse) bool {
	switch answer.StatusCode {
	case http.StatusRequestTimeout, http.StatusConflict, http.StatusTooManyRequests:
		return true
	case http.StatusNotImplemented, http.StatusInsufficientStorage:
		return false
	}
	return answer.StatusCode >= http.StatusInternalServerError || answer.Code == "RequestTimeout" || answer.Code == "ExpiredToken" || answer.Code == minio.InternalError
}
