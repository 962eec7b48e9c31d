package debug

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"syscall"
	"time"
)

// maxSocketPathBytes is the longest path that a socket can have on every system. The limit is 104
// bytes with the final zero on macOS, and 108 on Linux.
const maxSocketPathBytes = 103

// SocketPath returns the socket path for the controller of a cluster. It is in the user's
// runtime directory ($XDG_RUNTIME_DIR), or else in the user's own directory below the
// temporary directory. If that path is too long for a socket, /tmp is used.
func SocketPath(getenv func(string) string, clusterUID string) string {
	own := "kubectl-tazuna-" + strconv.Itoa(os.Getuid())
	for _, dir := range []string{runtimeDir(getenv), filepath.Join(os.TempDir(), own)} {
		path := filepath.Join(dir, clusterUID+".sock")
		if dir != "" && len(path) <= maxSocketPathBytes {
			return path
		}
	}
	return filepath.Join("/tmp", own, clusterUID+".sock")
}

func runtimeDir(getenv func(string) string) string {
	dir := getenv("XDG_RUNTIME_DIR")
	if dir != "" {
		return filepath.Join(dir, "kubectl-tazuna")
	}
	return ""
}

// answerTime limits how long a client may take to send its query.
const answerTime = 10 * time.Second

// Serve answers queries on a socket until the context ends, then removes the socket. It
// calls ready, if set, once it answers.
func Serve(ctx context.Context, path string, p Provider, ready func()) error {
	listener, err := listen(ctx, path)
	if err != nil {
		return err
	}
	s := &http.Server{Handler: Handler(p), ReadHeaderTimeout: answerTime, IdleTimeout: time.Minute}
	ended := make(chan error, 1)
	go func() { ended <- s.Serve(listener) }()
	if ready != nil {
		ready()
	}
	select {
	case err := <-ended:
		return fmt.Errorf("debug socket %s: %w", path, err)
	case <-ctx.Done():
	}
	closing, cancel := context.WithTimeout(context.WithoutCancel(ctx), answerTime)
	defer cancel()
	return s.Shutdown(closing) // also closes the listener, which removes the socket
}

// listen creates the socket. It replaces a stale one.
func listen(ctx context.Context, path string) (net.Listener, error) {
	if err := privateDir(filepath.Dir(path)); err != nil {
		return nil, err
	}
	if err := removeStaleSocket(ctx, path); err != nil {
		return nil, err
	}
	listener, err := (&net.ListenConfig{}).Listen(ctx, "unix", path)
	if err != nil {
		return nil, fmt.Errorf("debug socket: %w", err)
	}
	if err := os.Chmod(path, 0o600); err != nil {
		return nil, errors.Join(fmt.Errorf("debug socket: %w", err), listener.Close())
	}
	return listener, nil
}

// privateDir creates the directory of the socket with mode 0700. If the directory exists,
// it checks that other users can't write to it.
func privateDir(dir string) error {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return fmt.Errorf("directory of the debug socket: %w", err)
	}
	return isPrivate(dir)
}

// isPrivate returns an error if other users can write to the directory: they could replace
// the socket by their own. The mode of the socket already keeps others from opening it.
func isPrivate(dir string) error {
	info, err := os.Lstat(dir)
	if err != nil {
		return fmt.Errorf("directory of the debug socket: %w", err)
	}
	if !info.IsDir() || info.Mode().Perm()&0o022 != 0 {
		return fmt.Errorf("directory of the debug socket %s: wanted a directory that no other user can write to, found %s. Other users could replace the socket",
			dir, info.Mode())
	}
	return nil
}

// removeStaleSocket removes a stale socket.
func removeStaleSocket(ctx context.Context, path string) error {
	info, err := os.Lstat(path)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil
	case err != nil:
		return fmt.Errorf("debug socket: %w", err)
	case info.Mode().Type() != fs.ModeSocket:
		return fmt.Errorf("debug socket %s: the path exists and is not a socket (mode %s)", path, info.Mode())
	}
	conn, err := (&net.Dialer{Timeout: answerTime}).DialContext(ctx, "unix", path)
	if err == nil {
		return errors.Join(fmt.Errorf("debug socket %s: another controller for this cluster is already listening", path), conn.Close())
	}
	if !errors.Is(err, syscall.ECONNREFUSED) {
		return fmt.Errorf("debug socket: %w", err)
	}
	if err := os.Remove(path); err != nil {
		return fmt.Errorf("stale debug socket: %w", err)
	}
	return nil
}
