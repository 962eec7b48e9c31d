package home

import (
	"errors"
	"fmt"
	"net"
)

// Ports are below the usual ephemeral range. A stopped control plane needs the same ports when it
// restarts, and outgoing connections of other programs could take ephemeral ones in the meantime.
const (
	firstPort    = 20000
	portCount    = 10000
	portAttempts = 200
)

// freePorts picks n distinct free loopback ports for a process. Its servers listen only seconds
// later. Processes that start meanwhile have nearby IDs, so each ID gets its own block of ports.
func freePorts(n, pid int) ([]int, error) {
	ports := make([]int, 0, n)
	for i := range portAttempts {
		port := firstPort + (pid*n+i)%portCount
		listener, err := net.Listen("tcp", fmt.Sprintf("127.0.0.1:%d", port))
		if err != nil {
			continue
		}
		_ = listener.Close() // nothing was accepted on it
		ports = append(ports, port)
		if len(ports) == n {
			return ports, nil
		}
	}
	return nil, errors.New("find free ports: too many ports are in use")
}
