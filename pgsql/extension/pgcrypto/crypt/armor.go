package crypt

import (
	"encoding/base64"
	"strings"
)

const (
	armorBegin = "-----BEGIN PGP MESSAGE-----"
	armorEnd   = "-----END PGP MESSAGE-----"
	armorLine  = 76
)

// Armor writes data as lines of text, with headers before them (RFC 4880, 6.2).
func Armor(data []byte, headers [][2]string) string {
	var b strings.Builder
	b.WriteString(armorBegin + "\n")
	for _, h := range headers {
		b.WriteString(h[0] + ": " + h[1] + "\n")
	}
	b.WriteString("\n")
	text := base64.StdEncoding.EncodeToString(data)
	for len(text) > armorLine {
		b.WriteString(text[:armorLine] + "\n")
		text = text[armorLine:]
	}
	sum := armorChecksum(data)
	b.WriteString(text + "\n=" + base64.StdEncoding.EncodeToString([]byte{byte(sum >> 16), byte(sum >> 8), byte(sum)}) + "\n" + armorEnd + "\n")
	return b.String()
}

// armorChecksum is the CRC-24 of RFC 4880, 6.1.
func armorChecksum(data []byte) uint32 {
	sum := uint32(0xb704ce)
	for _, c := range data {
		sum ^= uint32(c) << 16
		for range 8 {
			if sum <<= 1; sum&0x1000000 != 0 {
				sum ^= 0x1864cfb
			}
		}
	}
	return sum & 0xffffff
}

// Dearmor undoes Armor.
func Dearmor(text string) (data []byte, headers [][2]string, err error) {
	corrupt := failure("Corrupt ascii-armor")
	_, rest, ok := strings.Cut(text, armorBegin)
	if !ok {
		return nil, nil, corrupt
	}
	_, rest, _ = strings.Cut(rest, "\n")
	for {
		line, after, ok := strings.Cut(rest, "\n")
		if !ok {
			return nil, nil, corrupt
		}
		rest = after
		if line = strings.TrimRight(line, "\r"); line == "" {
			break
		}
		name, value, ok := strings.Cut(line, ": ")
		if !ok {
			return nil, nil, corrupt
		}
		headers = append(headers, [2]string{name, value})
	}
	body, _, ok := strings.Cut(rest, armorEnd)
	if !ok {
		return nil, nil, corrupt
	}
	body = strings.NewReplacer("\n", "", "\r", "", " ", "").Replace(body)
	at := len(body) - len("=abcd")
	if at < 0 || body[at] != '=' {
		return nil, nil, corrupt
	}
	sum, err := base64.StdEncoding.DecodeString(body[at+1:])
	if err != nil {
		return nil, nil, corrupt
	}
	if data, err = base64.StdEncoding.DecodeString(body[:at]); err != nil {
		return nil, nil, corrupt
	}
	if want := armorChecksum(data); len(sum) != 3 || want != uint32(sum[0])<<16|uint32(sum[1])<<8|uint32(sum[2]) {
		return nil, nil, corrupt
	}
	return data, headers, nil
}
