package node

import (
	"fmt"
	"net"
	"strings"
)

// CheckAddress tells why the value of a flag is not HOST:PORT.
func CheckAddress(flag, addr string) error {
	if err := RefuseURL(flag, addr); err != nil {
		return err
	}
	host, port, err := net.SplitHostPort(addr)
	if err == nil {
		_, err = net.LookupPort("tcp", port)
	}
	if err != nil {
		return fmt.Errorf("%s %q is not HOST:PORT: %w", flag, addr, err)
	}
	if strings.ContainsAny(host, "/@, ") {
		return fmt.Errorf("%s %q is not HOST:PORT: %q is no name of a host", flag, addr, host)
	}
	return nil
}

// RefuseURL returns an error for a URL, whose scheme would be taken for the name of a host.
func RefuseURL(flag, addr string) error {
	if scheme, _, isURL := strings.Cut(addr, "://"); isURL {
		return fmt.Errorf("%s is given a URL: leave out %s:// and all but the address", flag, scheme)
	}
	return nil
}

// checkAddresses checks the addresses that a node dials or tells others.
func (c *Config) checkAddresses() error {
	for _, addr := range c.Join {
		if err := CheckAddress("--join", addr); err != nil {
			return err
		}
	}
	for _, host := range c.Hosts {
		if err := RefuseURL("--tls-host", host); err != nil {
			return err
		}
	}
	if c.AdvertisePeer != "" {
		if err := CheckAddress("--advertise-peer-addr", c.AdvertisePeer); err != nil {
			return err
		}
	}
	return RefuseURL("--advertise-sql-addr", c.AdvertiseSQL)
}
