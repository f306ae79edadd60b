package trust

import (
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"io"
	"slices"
	"strings"
	"time"
)

// Purpose is what a token allows.
type Purpose byte

// The purposes.
const (
	Join       Purpose = 'j'
	Monitor    Purpose = 'm' // to read from the HTTP port
	Administer Purpose = 'a' // all of it
)

// Token is a secret that a node has made. Its text is these fields, big endian, in base64.
type Token struct {
	Purpose Purpose
	Root    [sha256.Size]byte // by which its bearer knows the cluster
	ID      [8]byte
	Expires int64  // Unix time
	Uses    uint16 // for Join
	MAC     [16]byte
}

func (t Token) String() string {
	b, _ := binary.Append(nil, binary.BigEndian, t) // its size is fixed
	return base64.RawURLEncoding.EncodeToString(b)
}

// ParseToken is the inverse of String.
func ParseToken(text string) (t Token, err error) {
	b, _ := base64.RawURLEncoding.DecodeString(text)
	if n, err := binary.Decode(b, binary.BigEndian, &t); err != nil || n != len(b) {
		return t, errors.New("this is no token: polyreme cluster token prints one")
	}
	return t, nil
}

func (t Token) signedBy(root tls.Certificate) Token {
	_, key := PEM(root)
	mac := hmac.New(sha256.New, key)
	t.Root, t.MAC = sha256.Sum256(root.Leaf.Raw), [16]byte{}
	io.WriteString(mac, t.String())
	copy(t.MAC[:], mac.Sum(nil))
	return t
}

// Token makes one.
func (a Authority) Token(purpose Purpose, life time.Duration, uses uint16) Token {
	t := Token{Purpose: purpose, Expires: time.Now().Add(life).Unix(), Uses: uses}
	rand.Read(t.ID[:])
	return t.signedBy(a[0])
}

// Check tells why a text is no token of this authority's, for one of some purposes.
func (a Authority) Check(text string, purposes ...Purpose) (Token, error) {
	t, err := ParseToken(text)
	switch {
	case err != nil:
	case !slices.ContainsFunc(a, func(root tls.Certificate) bool { return hmac.Equal([]byte(t.signedBy(root).String()), []byte(text)) }):
		err = errors.New("the token is not one of this cluster")
	case time.Now().Unix() > t.Expires:
		err = errors.New("the token has expired")
	case !slices.Contains(purposes, t.Purpose):
		err = errors.New("the token is for something else")
	}
	return t, err
}

// foundingPrefix begins the token of a cluster that is yet to be formed. No node could check or answer a Token then, so
// this one is the authority itself, with its key, in base64.
const foundingPrefix = "cluster."

// FoundingToken returns the token with which new nodes have this authority.
func (a Authority) FoundingToken() string {
	_, secret := a.Encode()
	return foundingPrefix + base64.RawURLEncoding.EncodeToString(secret)
}

// IsFoundingToken tells whether a text is meant to be one.
func IsFoundingToken(text string) bool { return strings.HasPrefix(text, foundingPrefix) }

// ParseFoundingToken is the inverse of FoundingToken.
func ParseFoundingToken(text string) (a Authority, err error) {
	secret, err := base64.RawURLEncoding.DecodeString(strings.TrimPrefix(text, foundingPrefix))
	if err == nil {
		a, err = Decode(secret)
	}
	if err != nil {
		return nil, errors.New("the token is not whole: give all that polyreme cluster token --new-cluster has printed")
	}
	return a, nil
}
