package archive

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"sync/atomic"

	"github.com/klauspost/compress/zstd"

	"polyreme/archive/store"
)

const magic = "plyrobj" + string(rune(format))

// codec makes objects of contents, and contents of objects. The package's doc has the format.
type codec struct {
	getenv     func(string) string
	ring       atomic.Pointer[keyRing]
	compress   *zstd.Encoder
	decompress *zstd.Decoder
}

func newCodec(getenv func(string) string) (c *codec, err error) {
	ring, err := loadKeys(getenv)
	if err != nil {
		return nil, err
	}
	c = &codec{getenv: getenv}
	c.ring.Store(&ring)
	c.compress, err = zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithWindowSize(1<<19), zstd.WithEncoderConcurrency(parallel))
	if err != nil {
		return nil, err
	}
	c.decompress, err = zstd.NewReader(nil, zstd.WithDecoderMaxMemory(store.ObjectBytesMax), zstd.WithDecoderConcurrency(parallel))
	return c, err
}

func (c *codec) keys() keyRing { return *c.ring.Load() }

// opens tells whether the codec has the keys that a label names. If it lacks one, it reads the keys anew: their file may have got more.
func (c *codec) opens(l label) bool {
	if c.keys().opens(l) {
		return true
	}
	ring, _ := loadKeys(c.getenv) // an empty ring opens no label with a key
	if ring.opens(l) {
		c.ring.Store(&ring)
	}
	return ring.opens(l)
}

func checksum(data []byte) uint32 { return crc32.Checksum(data, crc32.MakeTable(crc32.Castagnoli)) }

// frame returns the magic and the body of an object.
func (c *codec) frame(identity string, parts ...[]byte) []byte {
	data := []byte(magic + identity)
	for _, part := range parts {
		data = c.compress.EncodeAll(part, append(make([]byte, 0, len(data)+len(part)/2+64), data...))
	}
	return data
}

// seal makes an object of that, with the key of a fingerprint, or with none for "".
func (c *codec) seal(framed []byte, key string) ([]byte, error) {
	ring := c.keys().only(key)
	if key != "" && len(ring) == 0 {
		return nil, errors.New("the key has changed meanwhile")
	}
	data, err := ring.encrypt(framed, len(magic))
	return binary.BigEndian.AppendUint32(data, checksum(data)), err
}

// body returns the identity and the frames of an object. Its errors follow the name of the object.
func (c *codec) body(data []byte) ([]byte, error) { return bodyOf(data, c.keys()) }

func bodyOf(data []byte, ring keyRing) ([]byte, error) {
	end := len(data) - crc32.Size
	if end < len(magic) || string(data[:len(magic)]) != magic || binary.BigEndian.Uint32(data[end:]) != checksum(data[:end]) {
		return nil, errors.New("is cut or altered: its checksum is wrong")
	}
	body, err := ring.decrypt(data[len(magic):end])
	if err != nil {
		return nil, errors.New("is altered: the key does not open it")
	}
	return body, nil
}

// unseal is the inverse of frame and seal. Its errors follow the name of the object.
func (c *codec) unseal(identity string, data []byte) ([]byte, error) {
	body, err := c.body(data)
	if err != nil {
		return nil, err
	}
	frames, own := bytes.CutPrefix(body, []byte(identity))
	if !own {
		return nil, errors.New("was written under another name, or by another cluster")
	}
	content, err := c.decompress.DecodeAll(frames, nil)
	if err != nil {
		return nil, errors.New("is altered: " + err.Error())
	}
	return content, nil
}
