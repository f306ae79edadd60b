package cluster

import (
	"context"
	"net"
	"slices"
)

// Resolver returns the address records of a name.
type Resolver func(ctx context.Context, host string) ([]string, error)

// Expand returns the addresses that some stand for. A name may have a record for each node, and whoever dials it gets
// only one of them. A name with one record stays, and so does one that has none now: to dial it tells why.
func (resolve Resolver) Expand(ctx context.Context, addrs ...string) (all []string) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	for _, addr := range addrs {
		host, port, err := net.SplitHostPort(addr)
		var records []string
		if err == nil && resolve != nil {
			records, _ = resolve(ctx, host)
		}
		if len(records) < 2 {
			records = nil
			all = append(all, addr)
		}
		for _, record := range slices.Sorted(slices.Values(records)) {
			all = append(all, net.JoinHostPort(record, port))
		}
	}
	return all
}
