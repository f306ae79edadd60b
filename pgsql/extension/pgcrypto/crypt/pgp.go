package crypt

import (
	"bytes"
	"compress/flate"
	"compress/zlib"
	"crypto/cipher"
	"crypto/md5"
	"crypto/sha1"
	"crypto/sha256"
	"crypto/sha512"
	"encoding/binary"
	"hash"
	"io"
	"slices"
	"strconv"
	"strings"

	"polyreme/pgwire/pgerr"
)

// Messages that a password encrypts, by RFC 4880: a packet that says how the password makes the
// key (5.3), and one with the encrypted data (5.13), in which is a literal packet (5.9), perhaps
// within a compressed one (5.6), and a checksum (5.14).

// Packet tags.
const (
	tagSessionKey = 3
	tagCompressed = 8
	tagEncrypted  = 9 // without a checksum
	tagLiteral    = 11
	tagProtected  = 18
	tagChecksum   = 19
)

// pgpCipher is an algorithm with its number and the bytes of its key.
type pgpCipher struct {
	name    string
	id      byte
	keySize int
	kind    string // in ciphers
}

var pgpCiphers = []pgpCipher{
	{"3des", 2, 24, "3des"},
	{"bf", 4, 16, "bf"},
	{"blowfish", 4, 16, "bf"},
	{"aes", 7, 16, "aes"},
	{"aes128", 7, 16, "aes"},
	{"aes192", 8, 24, "aes"},
	{"aes256", 9, 32, "aes"},
}

var pgpDigests = map[byte]func() hash.Hash{
	1: md5.New, 2: sha1.New, 8: sha256.New, 9: sha512.New384, 10: sha512.New, 11: sha256.New224,
}

var pgpDigestNames = map[string]byte{"md5": 1, "sha1": 2, "sha256": 8, "sha384": 9, "sha512": 10, "sha224": 11}

var errWrongKey = failure("Wrong key or corrupt data")

// stretch says how a password makes a key (3.7): mode 0 by its hash, 1 with a salt, 3 with a salt
// and again and again.
type stretch struct {
	mode, digest, count byte
	salt                [8]byte
}

func (s *stretch) bytes() int { return (16 + int(s.count&15)) << (s.count>>4 + 6) }

func (s *stretch) key(password string, size int, charge Charge) ([]byte, error) {
	start := pgpDigests[s.digest]
	if start == nil {
		return nil, failure("Unsupported digest algorithm")
	}
	text := []byte(password)
	if s.mode != 0 {
		text = append(s.salt[:], text...)
	}
	total := len(text)
	if s.mode == 3 {
		total = max(total, s.bytes())
	}
	var key []byte
	for zeros := 0; len(key) < size; zeros++ {
		if err := charge(8 * total); err != nil {
			return nil, err
		}
		h := start()
		h.Write(make([]byte, zeros))
		for left := total; left > 0; left -= len(text) {
			h.Write(text[:min(left, len(text))])
		}
		key = h.Sum(key)
	}
	return key[:size], nil
}

// PGPOptions are the third argument of pgp_sym_encrypt and pgp_sym_decrypt.
type PGPOptions struct {
	cipher       pgpCipher
	digest, mode byte
	count        int // of stretch, -1 for any
	compress     int
	level        int
	unprotected  bool
	sessionKey   bool
	convertLines bool
	Unicode      bool
}

// ParsePGPOptions reads name=value, ….
func ParsePGPOptions(text string) (o PGPOptions, err error) {
	o = PGPOptions{cipher: pgpCiphers[4], digest: 2, mode: 3, count: -1, level: 6}
	for _, one := range strings.Split(text, ",") {
		name, value, ok := strings.Cut(strings.TrimSpace(one), "=")
		if name == "" && !ok {
			continue
		}
		name, value = strings.ToLower(strings.TrimSpace(name)), strings.ToLower(strings.TrimSpace(value))
		number, bad := strconv.Atoi(value)
		if bad != nil {
			bad = failure("Illegal argument to function")
		}
		switch name {
		case "cipher-algo", "s2k-cipher-algo":
			bad = failure("Unsupported cipher algorithm")
			for _, c := range pgpCiphers {
				if c.name == value {
					o.cipher, bad = c, nil
				}
			}
		case "s2k-digest-algo":
			if o.digest, bad = pgpDigestNames[value], nil; o.digest == 0 {
				return o, failure("Unsupported digest algorithm")
			}
		case "compress-algo":
			if o.compress = number; number < 0 || number > 2 {
				return o, failure("Unsupported compression algorithm")
			}
		case "compress-level":
			if o.level = number; number < 0 || number > 9 {
				return o, failure("Unsupported compression level")
			}
		case "s2k-mode":
			if o.mode = byte(number); number != 0 && number != 1 && number != 3 {
				return o, failure("Bad s2k mode")
			}
		case "s2k-count":
			s := stretch{}
			for s.count < 255 && s.bytes() < number {
				s.count++
			}
			o.count = int(s.count)
		case "disable-mdc":
			o.unprotected = number != 0
		case "sess-key":
			o.sessionKey = number != 0
		case "convert-crlf":
			o.convertLines = number != 0
		case "unicode-mode":
			o.Unicode = number != 0
		default:
			bad = failure("Illegal argument to function")
		}
		if bad != nil {
			return o, pgerr.From(bad)
		}
	}
	return o, nil
}

// EncryptPGP encrypts a text or, with mode 'b', bytes. seconds is the time that the message gives.
func EncryptPGP(data []byte, password string, o PGPOptions, mode byte, seconds uint32, random io.Reader, charge Charge) ([]byte, error) {
	s := stretch{mode: o.mode, digest: o.digest, count: byte(o.count)}
	block := 16
	if o.cipher.kind != "aes" {
		block = 8
	}
	prefix, session := make([]byte, block+2), make([]byte, o.cipher.keySize)
	for _, b := range [][]byte{s.salt[:], prefix[:block], session} {
		if _, err := io.ReadFull(random, b); err != nil {
			return nil, err
		}
	}
	copy(prefix[block:], prefix[block-2:block])
	if o.count < 0 {
		s.count = 96 + s.salt[0]%32
	}
	key, err := s.key(password, o.cipher.keySize, charge)
	if err != nil {
		return nil, err
	}
	head := []byte{4, o.cipher.id, s.mode, s.digest}
	if s.mode != 0 {
		head = append(head, s.salt[:]...)
	}
	if s.mode == 3 {
		head = append(head, s.count)
	}
	if o.sessionKey {
		c, err := o.cipher.block(key)
		if err != nil {
			return nil, err
		}
		head = append(head, feedback(c, make([]byte, block), append([]byte{o.cipher.id}, session...), true)...)
		key = session
	}
	if o.convertLines && mode != 'b' {
		data = bytes.ReplaceAll(data, []byte("\n"), []byte("\r\n"))
	}
	literal := binary.BigEndian.AppendUint32([]byte{mode, 0}, seconds)
	body := slices.Concat(appendPacketHead(nil, tagLiteral, len(literal)+len(data)), literal, data)
	if o.compress != 0 {
		if body, err = compressed(body, o.compress, o.level); err != nil {
			return nil, err
		}
	}
	c, err := o.cipher.block(key)
	if err != nil {
		return nil, err
	}
	out, owed := appendPacket(nil, tagSessionKey, head), len(body)
	tag, sealed, vector := byte(tagProtected), []byte{1}, make([]byte, block)
	if o.unprotected {
		tag, sealed = tagEncrypted, feedback(c, vector, prefix, true)
		vector = sealed[2:]
	} else {
		body = append(append(slices.Grow(prefix, len(body)+2+sha1.Size), body...), 0xc0|tagChecksum, sha1.Size)
		sum := sha1.Sum(body)
		body = append(body, sum[:]...)
	}
	sealed = slices.Grow(sealed, len(body))
	for piece := range slices.Chunk(body, cipherPiece) {
		due := min(len(piece), owed)
		if err := charge(cipherWork * due); err != nil {
			return nil, err
		}
		sealed, owed = append(sealed, feedback(c, vector, piece, true)...), owed-due
		vector = sealed[max(0, len(sealed)-block):]
	}
	return appendPacket(out, tag, sealed), nil
}

// cipherPiece is how many bytes are encrypted between two charges, at which a statement can end. It is a multiple
// of every block's size.
const cipherPiece = 1 << 20

// cipherWork is the work of encrypting a byte.
const cipherWork = 30

func (c *pgpCipher) block(key []byte) (cipher.Block, error) { return ciphers[c.kind].make(key) }

func compressed(body []byte, algorithm, level int) ([]byte, error) {
	var out bytes.Buffer
	out.WriteByte(byte(algorithm))
	var w io.WriteCloser
	var err error
	if algorithm == 1 {
		w, err = flate.NewWriter(&out, level)
	} else {
		w, err = zlib.NewWriterLevel(&out, level)
	}
	if err == nil {
		if _, err = w.Write(body); err == nil {
			err = w.Close()
		}
	}
	return appendPacket(nil, tagCompressed, out.Bytes()), err
}

// appendPacket appends a packet with a length of the new format (4.2.2).
func appendPacket(dst []byte, tag byte, body []byte) []byte {
	return append(appendPacketHead(dst, tag, len(body)), body...)
}

// appendPacketHead appends what comes before a body of n bytes.
func appendPacketHead(dst []byte, tag byte, n int) []byte {
	dst = append(dst, 0xc0|tag)
	switch {
	case n < 192:
		dst = append(dst, byte(n))
	case n < 8384:
		dst = append(dst, byte((n-192)>>8+192), byte(n-192))
	default:
		dst = binary.BigEndian.AppendUint32(append(dst, 255), uint32(n))
	}
	return dst
}

// feedback is the cipher feedback mode: each block is combined with the encrypted one before it.
func feedback(c cipher.Block, vector, in []byte, encrypt bool) []byte {
	size := c.BlockSize()
	mask, out := bytes.Clone(vector[:size]), make([]byte, len(in))
	for at := 0; at < len(in); at += size {
		c.Encrypt(mask, mask)
		n := min(size, len(in)-at)
		for i := range n {
			out[at+i] = in[at+i] ^ mask[i]
		}
		if encrypt {
			copy(mask, out[at:at+n])
		} else {
			copy(mask, in[at:at+n])
		}
	}
	return out
}
