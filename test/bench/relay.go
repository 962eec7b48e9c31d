package main

import (
	"io"
	"net"
	"strings"
	"sync/atomic"

	"k8s.io/client-go/tools/clientcmd"
)

// relay forwards connections to the API server and counts the bytes of its answers, including TLS.
type relay struct {
	listener net.Listener
	// kubeconfig uses the relay. It turns compression off, which would hide the growth of large answers.
	kubeconfig string
	read       atomic.Int64
}

func (w *testbed) startRelay() (*relay, error) {
	config, err := clientcmd.LoadFromFile(w.kubeconfig)
	if err != nil {
		return nil, err
	}
	r := &relay{kubeconfig: w.path("relay.kubeconfig")}
	if r.listener, err = net.Listen("tcp", "127.0.0.1:0"); err != nil { //nolint:noctx // returns at once
		return nil, err
	}
	cluster := config.Clusters[config.Contexts[config.CurrentContext].Cluster]
	go r.serve(strings.TrimPrefix(cluster.Server, "https://"))
	cluster.Server, cluster.DisableCompression = "https://"+r.listener.Addr().String(), true
	return r, clientcmd.WriteToFile(*config, r.kubeconfig)
}

func (r *relay) stop() { _ = r.listener.Close() } // ends serve

func (r *relay) serve(address string) {
	for {
		client, err := r.listener.Accept()
		if err != nil {
			return
		}
		go r.forward(client, address)
	}
}

// forward copies until one side closes its connection. The client reports any error.
func (r *relay) forward(client net.Conn, address string) {
	defer func() { _ = client.Close() }()
	server, err := net.Dial("tcp", address) //nolint:noctx // on loopback
	if err != nil {
		return
	}
	go func() {
		defer func() { _ = server.Close() }()
		_, _ = io.Copy(server, client)
	}()
	_, _ = io.Copy(client, io.TeeReader(server, r))
}

// Write counts bytes.
func (r *relay) Write(p []byte) (int, error) {
	r.read.Add(int64(len(p)))
	return len(p), nil
}
