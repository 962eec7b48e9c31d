package home

import (
	"crypto/rand"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
)

// State has the settings that a home keeps between runs.
type State struct {
	Ports Ports `json:"ports"`
	// Token protects the control endpoint. Any user of this machine can reach its port, and a rule
	// can kill a process.
	Token string `json:"token"`
}

// Ports are the loopback ports of the servers.
type Ports struct {
	API        int `json:"api"`
	EtcdClient int `json:"etcdClient"`
	EtcdPeer   int `json:"etcdPeer"`
	Kubelet    int `json:"kubelet"`
	Control    int `json:"control"`
	// Backend is the port of an API server that runs as a separate program, behind a proxy on API.
	Backend int `json:"backend"`
}

// APIURL is the address of the API server.
func (s State) APIURL() string { return fmt.Sprintf("https://127.0.0.1:%d", s.Ports.API) }

// ControlURL is the address of the control endpoint.
func (s State) ControlURL() string { return fmt.Sprintf("http://127.0.0.1:%d", s.Ports.Control) }

// LoadState reads the state. A missing state is an error.
func (h Home) LoadState() (State, error) {
	var state State
	raw, err := os.ReadFile(h.stateFile())
	if err != nil {
		return state, fmt.Errorf("read state: %w", err)
	}
	if err := json.Unmarshal(raw, &state); err != nil {
		return state, fmt.Errorf("parse state: %w", err)
	}
	return state, nil
}

// EnsureState reads the state or creates and stores a new one.
func (h Home) EnsureState() (State, error) {
	state, err := h.LoadState()
	if err == nil || !errors.Is(err, fs.ErrNotExist) {
		return state, err
	}
	state, err = newState()
	if err != nil {
		return state, err
	}
	raw, err := json.MarshalIndent(state, "", "  ")
	if err != nil {
		return state, fmt.Errorf("encode state: %w", err)
	}
	return state, WriteFile(h.stateFile(), raw)
}

func newState() (State, error) {
	ports, err := freePorts(6, os.Getpid())
	if err != nil {
		return State{}, err
	}
	secret := make([]byte, 16)
	if _, err := rand.Read(secret); err != nil {
		return State{}, fmt.Errorf("generate control token: %w", err)
	}
	return State{
		Ports: Ports{API: ports[0], EtcdClient: ports[1], EtcdPeer: ports[2], Kubelet: ports[3], Control: ports[4], Backend: ports[5]},
		Token: hex.EncodeToString(secret),
	}, nil
}

// WriteFile writes raw to path atomically. It creates the parent directory if necessary.
func WriteFile(path string, raw []byte) error {
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return fmt.Errorf("create parent directory: %w", err)
	}
	next := path + ".next"
	if err := os.WriteFile(next, raw, 0o600); err != nil {
		return fmt.Errorf("write %s: %w", filepath.Base(path), err)
	}
	if err := os.Rename(next, path); err != nil {
		return fmt.Errorf("replace %s: %w", filepath.Base(path), err)
	}
	return nil
}
