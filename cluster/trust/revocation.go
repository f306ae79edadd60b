package trust

import (
	"bytes"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"os"
	"slices"
)

// readRevocations reads a file with revocation lists in PEM, or with one in DER.
func readRevocations(path string) (lists []*x509.RevocationList, _ error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	var encoded [][]byte
	for block, rest := pem.Decode(text); block != nil; block, rest = pem.Decode(rest) {
		encoded = append(encoded, block.Bytes)
	}
	if encoded == nil {
		encoded = [][]byte{text}
	}
	for _, der := range encoded {
		list, err := x509.ParseRevocationList(der)
		if err != nil {
			return nil, fmt.Errorf("%s is not a certificate revocation list: %w", path, err)
		}
		lists = append(lists, list)
	}
	return lists, nil
}

// Revoked tells whether a list in the clients' Files.CRL has a certificate.
func (k *Keeper) Revoked(c *x509.Certificate) bool {
	return slices.ContainsFunc(k.side(k.Clients).revocations, func(list *x509.RevocationList) bool {
		return bytes.Equal(list.RawIssuer, c.RawIssuer) &&
			slices.ContainsFunc(list.RevokedCertificateEntries, func(e x509.RevocationListEntry) bool { return e.SerialNumber.Cmp(c.SerialNumber) == 0 })
	})
}
