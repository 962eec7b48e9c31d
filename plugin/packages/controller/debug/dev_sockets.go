package debug

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"os"
	"path/filepath"
	"strings"
)

// DevSockets finds the sockets of "packages dev" for one cluster. Each instance has its own. They depend
// on the address of the API server, because authors often may not read the UID of the cluster.
type DevSockets struct {
	Getenv func(string) string
	Server string
}

// devHashLength is the length of each of the two hashes in the name of a socket.
const devHashLength = 12

func shortHash(text string) string {
	sum := sha256.Sum256([]byte(text))
	return hex.EncodeToString(sum[:])[:devHashLength]
}

func (d DevSockets) prefix() string { return "dev-" + shortHash(d.Server) + "-" }

// Path returns the socket of the instance NAMESPACE.INSTANCE.
func (d DevSockets) Path(name string) string {
	return SocketPath(d.Getenv, d.prefix()+shortHash(name))
}

// Find returns the socket of an instance if it answers. Without a name, it returns all that answer.
func (d DevSockets) Find(ctx context.Context, name string) []Socket {
	dir, prefix := filepath.Split(d.Path(name))
	if name == "" {
		prefix = d.prefix()
	}
	entries, err := os.ReadDir(dir)
	if err != nil { // this user can't have a socket there
		return nil
	}
	var found []Socket
	for _, entry := range entries {
		socket := Socket{Path: filepath.Join(dir, entry.Name())}
		if strings.HasPrefix(entry.Name(), prefix) && socket.Answers(ctx) == nil {
			found = append(found, socket)
		}
	}
	return found
}
