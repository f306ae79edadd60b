package store

import (
	"bytes"
	"cmp"
	"context"
	"crypto/md5"
	"encoding/base64"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"iter"
	"net/http"
	"strings"
	"syscall"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"polyreme/archive/location"
)

const (
	// attemptsMax is how often a request is sent that fails for a reason which may pass. The pauses between grow, with jitter.
	attemptsMax   = 5
	answerLimit   = 15 * time.Second // for an answer to begin
	transferLimit = 5 * time.Minute  // for an object, with all attempts
	listLimit     = time.Hour        // for a listing, which has a page for each thousand objects
)

// bucket is a place in an S3 bucket. It keeps to what all such servers have: path-style addresses, signatures of version 4,
// Content-MD5, and listings of version 2. It needs no conditional write, no upload in parts, and no newer checksum.
type bucket struct {
	client    minio.Core
	transport *http.Transport
	name      string
	prefix    string
}

func openBucket(l location.Location, getenv func(string) string) (*bucket, error) {
	if _, err := (staticKeys{getenv}).Retrieve(); err != nil {
		return nil, err
	}
	secure := l.Endpoint.Scheme == "https"
	transport, err := minio.DefaultTransport(secure)
	if err != nil {
		return nil, err
	}
	transport.ResponseHeaderTimeout = answerLimit
	client, err := minio.New(l.Endpoint.Host, &minio.Options{
		Creds: credentials.New(staticKeys{getenv}), Secure: secure, Transport: transport,
		Region: l.Region, BucketLookup: minio.BucketLookupPath, MaxRetries: attemptsMax,
	})
	return &bucket{minio.Core{Client: client}, transport, l.Bucket, l.Prefix}, err
}

func (b *bucket) Put(ctx context.Context, name string, data []byte) error {
	ctx, done := context.WithTimeout(ctx, transferLimit)
	defer done()
	sum := md5.Sum(data) // the server checks it, and a bucket with object lock wants it
	_, err := b.client.PutObject(ctx, b.name, b.prefix+name, bytes.NewReader(data), int64(len(data)),
		base64.StdEncoding.EncodeToString(sum[:]), "", minio.PutObjectOptions{DisableContentSha256: true})
	return explain(err)
}

func (b *bucket) Get(ctx context.Context, name string) ([]byte, error) {
	ctx, done := context.WithTimeout(ctx, transferLimit)
	defer done()
	for attempt := 1; ; attempt++ {
		if data, err := b.get(ctx, name); !brokeOff(err) || attempt == attemptsMax {
			return data, explain(err)
		}
	}
}

// brokeOff tells that an answer has ended in the middle. That is the one failure after which the client does not try again.
func brokeOff(err error) bool {
	return errors.Is(err, io.ErrUnexpectedEOF) || errors.Is(err, syscall.ECONNRESET)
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
		ctx, done := context.WithTimeout(ctx, listLimit)
		defer done()
		options := minio.ListObjectsOptions{Prefix: b.prefix + folder}
		if after != "" {
			options.StartAfter = b.prefix + after
		}
		var err error
		for attempt := 1; attempt == 1 || brokeOff(err) && attempt <= attemptsMax; attempt++ {
			err = nil
			for o := range b.client.ListObjectsIter(ctx, b.name, options) {
				if err = o.Err; err != nil {
					break
				}
				// Consoles make an object for a folder.
				if o.Key != options.Prefix && !yield(Object{strings.TrimPrefix(o.Key, b.prefix), o.Size, o.LastModified}, nil) {
					return
				}
				options.StartAfter = o.Key
			}
		}
		if err := cmp.Or(err, ctx.Err()); err != nil { // at the end of ctx the client ends a listing without a word
			yield(Object{}, explain(err))
		}
	}
}

func (b *bucket) Delete(ctx context.Context, name string) error {
	ctx, done := context.WithTimeout(ctx, transferLimit)
	defer done()
	if err := explain(b.client.RemoveObject(ctx, b.name, b.prefix+name, minio.RemoveObjectOptions{})); !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	return nil
}

func (b *bucket) Close() { b.transport.CloseIdleConnections() }

// explain makes one line of what the server has answered.
func explain(err error) error {
	switch answer := minio.ToErrorResponse(err); answer.Code {
	case "":
		return err
	case minio.NoSuchKey:
		return fs.ErrNotExist
	default:
		return fmt.Errorf("the store answers %s (%s)", answer.Code, strings.Join(strings.Fields(err.Error()), " "))
	}
}
