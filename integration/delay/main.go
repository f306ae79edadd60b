// Delay passes TCP connections on, and holds everything back for a while in both directions. Benchmarks put it between
// the nodes of one machine.
//
//	delay -by 1ms 127.0.0.1:17532=127.0.0.1:17432 …
package main

import (
	"flag"
	"log"
	"net"
	"slices"
	"strings"
	"sync"
	"time"
)

func main() {
	by := flag.Duration("by", time.Millisecond, "how long each direction takes")
	flag.Parse()
	var listeners sync.WaitGroup
	for _, route := range flag.Args() {
		from, to, ok := strings.Cut(route, "=")
		if !ok {
			log.Fatalf("%q is no route: write LISTEN=TARGET", route)
		}
		l, err := net.Listen("tcp", from)
		if err != nil {
			log.Fatal(err)
		}
		listeners.Go(func() { serve(l, to, *by) })
	}
	listeners.Wait()
}

// serve runs until the process is ended, and so do the connections that nobody closes.
func serve(l net.Listener, target string, by time.Duration) {
	for {
		near, err := l.Accept()
		if err != nil {
			log.Fatal(err)
		}
		far, err := net.DialTimeout("tcp", target, time.Second)
		if err != nil { // its server has not started yet
			near.Close()
			continue
		}
		go pass(near, far, by)
		go pass(far, near, by)
	}
}

// pass copies one direction. What is under way does not hold up what follows it.
func pass(from, to net.Conn, by time.Duration) {
	type packet struct {
		data []byte
		due  time.Time
	}
	underWay := make(chan packet, 1024)
	go func() {
		defer close(underWay)
		for buffer := make([]byte, 64<<10); ; {
			n, err := from.Read(buffer)
			if underWay <- (packet{slices.Clone(buffer[:n]), time.Now().Add(by)}); err != nil {
				return
			}
		}
	}()
	for p := range underWay {
		time.Sleep(time.Until(p.due))
		if _, err := to.Write(p.data); err != nil {
			from.Close()
		}
	}
	to.Close()
}
