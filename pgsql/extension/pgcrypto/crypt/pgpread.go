package crypt

import (
	"bytes"
	"compress/flate"
	"compress/zlib"
	"crypto/cipher"
	"crypto/sha1"
	"encoding/binary"
	"errors"
	"io"
	"slices"
)

// packet is one of a message.
type packet struct {
	tag  byte
	body []byte
}

// readPacket takes the first packet off a message. Its length may be of the old format, and a body
// may come in parts (4.2).
func readPacket(data []byte) (p packet, rest []byte, err error) {
	corrupt := func() (packet, []byte, error) { return packet{}, nil, errWrongKey }
	if len(data) < 2 || data[0]&0x80 == 0 {
		return corrupt()
	}
	head := data[0]
	data = data[1:]
	take := func(n int) (part []byte) {
		n = min(n, len(data))
		part, data = data[:n], data[n:]
		return part
	}
	if head&0x40 == 0 {
		p.tag = head >> 2 & 15
		size := 1 << (head & 3)
		if size == 8 {
			return packet{p.tag, data}, nil, nil // to the end
		}
		length := 0
		for _, b := range take(size) {
			length = length<<8 | int(b)
		}
		if length > len(data) {
			return corrupt()
		}
		p.body = take(length)
		return p, data, nil
	}
	p.tag = head & 0x3f
	for {
		if len(data) == 0 {
			return corrupt()
		}
		first := int(take(1)[0])
		length, partial := first, false
		switch {
		case first < 192:
		case first < 224:
			if len(data) < 1 {
				return corrupt()
			}
			length = (first-192)<<8 + int(take(1)[0]) + 192
		case first < 255:
			length, partial = 1<<(first&31), true
		default:
			if len(data) < 4 {
				return corrupt()
			}
			length = int(binary.BigEndian.Uint32(take(4)))
		}
		if length > len(data) {
			return corrupt()
		}
		if part := take(length); p.body == nil && !partial {
			p.body = part
		} else {
			p.body = append(slices.Clip(p.body), part...)
		}
		if !partial {
			return p, data, nil
		}
	}
}

// DecryptPGP returns what is in a message. text asks for one that is a text.
func DecryptPGP(message []byte, password string, o PGPOptions, text bool, most int, charge Charge) ([]byte, error) {
	var key []byte
	var kind *pgpCipher
	for {
		p, rest, err := readPacket(message)
		if err != nil {
			return nil, err
		}
		message = rest
		switch p.tag {
		case tagSessionKey:
			if key, kind, err = sessionKey(p.body, password, charge); err != nil {
				return nil, err
			}
		case tagEncrypted, tagProtected:
			if key == nil {
				return nil, errWrongKey
			}
			if err := charge(cipherWork * len(p.body)); err != nil {
				return nil, err
			}
			c, err := kind.block(key)
			if err != nil {
				return nil, err
			}
			body, err := decrypted(c, p)
			if err != nil {
				return nil, err
			}
			return literal(body, o, text, most, charge)
		case 1:
			return nil, failure("Not a symmetrically encrypted message")
		}
	}
}

// sessionKey reads the packet that says how the password makes the key.
func sessionKey(body []byte, password string, charge Charge) ([]byte, *pgpCipher, error) {
	if len(body) < 4 || body[0] != 4 {
		return nil, nil, errWrongKey
	}
	at := slices.IndexFunc(pgpCiphers, func(c pgpCipher) bool { return c.id == body[1] })
	if at < 0 {
		return nil, nil, failure("Unsupported cipher algorithm")
	}
	s, kind := stretch{mode: body[2], digest: body[3]}, &pgpCiphers[at]
	body = body[4:]
	if s.mode != 0 {
		if len(body) < len(s.salt) {
			return nil, nil, errWrongKey
		}
		body = body[copy(s.salt[:], body):]
	}
	if s.mode == 3 {
		if len(body) < 1 {
			return nil, nil, errWrongKey
		}
		s.count, body = body[0], body[1:]
	}
	key, err := s.key(password, kind.keySize, charge)
	if err != nil || len(body) == 0 {
		return key, kind, err
	}
	c, err := kind.block(key)
	if err != nil {
		return nil, nil, err
	}
	body = feedback(c, make([]byte, c.BlockSize()), body, false)
	if at = slices.IndexFunc(pgpCiphers, func(c pgpCipher) bool { return c.id == body[0] }); at < 0 || len(body)-1 != pgpCiphers[at].keySize {
		return nil, nil, errWrongKey
	}
	return body[1:], &pgpCiphers[at], nil
}

// decrypted returns the packets in an encrypted one.
func decrypted(c cipher.Block, p packet) ([]byte, error) {
	size := c.BlockSize()
	if p.tag == tagEncrypted {
		if len(p.body) < size+2 {
			return nil, errWrongKey
		}
		prefix := feedback(c, make([]byte, size), p.body[:size+2], false)
		if !bytes.Equal(prefix[size:], prefix[size-2:size]) {
			return nil, errWrongKey
		}
		return feedback(c, p.body[2:], p.body[size+2:], false), nil
	}
	const checksum = 2 + sha1.Size
	if len(p.body) < 1+size+2+checksum || p.body[0] != 1 {
		return nil, errWrongKey
	}
	body := feedback(c, make([]byte, size), p.body[1:], false)
	sum := sha1.Sum(body[:len(body)-sha1.Size])
	if !bytes.Equal(sum[:], body[len(body)-sha1.Size:]) || body[len(body)-checksum] != 0xc0|tagChecksum {
		return nil, errWrongKey
	}
	return body[size+2 : len(body)-checksum], nil
}

// literal finds the data in decrypted packets.
func literal(body []byte, o PGPOptions, text bool, most int, charge Charge) ([]byte, error) {
	p, _, err := readPacket(body)
	if err != nil {
		return nil, err
	}
	if p.tag == tagCompressed {
		if body, err = expanded(p.body, most, charge); err != nil {
			return nil, err
		}
		if p, _, err = readPacket(body); err != nil {
			return nil, err
		}
	}
	if p.tag != tagLiteral || len(p.body) < 2 || len(p.body) < 6+int(p.body[1]) {
		return nil, errWrongKey
	}
	mode, data := p.body[0], p.body[6+int(p.body[1]):]
	if text && mode != 't' && mode != 'u' {
		return nil, failure("Not text data")
	}
	if o.convertLines && mode != 'b' {
		data = bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n"))
	}
	return data, nil
}

// expanded undoes compressed, up to most bytes.
func expanded(body []byte, most int, charge Charge) ([]byte, error) {
	if len(body) == 0 {
		return nil, errWrongKey
	}
	var r io.Reader
	switch in := bytes.NewReader(body[1:]); body[0] {
	case 0:
		return body[1:], nil
	case 1:
		r = flate.NewReader(in)
	case 2:
		z, err := zlib.NewReader(in)
		if err != nil {
			return nil, errWrongKey
		}
		r = z
	default:
		return nil, failure("Unsupported compression algorithm")
	}
	var out []byte
	part := make([]byte, 64<<10)
	for {
		n, err := r.Read(part)
		if work := charge(8 * n); work != nil {
			return nil, work
		}
		out = append(out, part[:n]...)
		switch {
		case len(out) > most:
			return nil, failure("Data is too large")
		case errors.Is(err, io.EOF):
			return out, nil
		case err != nil:
			return nil, errWrongKey
		}
	}
}
