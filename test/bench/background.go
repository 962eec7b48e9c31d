package main

import (
	"bufio"
	"bytes"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"
)

// background is a packages controller that runs while its cost is measured.
type background struct {
	cmd *exec.Cmd
	// metrics is the URL of its metrics, and dir its working directory.
	metrics, dir string
	// ended is closed when the process has ended. Then err has the reason.
	ended chan struct{}
	err   error
	// log is its output. It may only be read after ended is closed.
	log bytes.Buffer
}

// controllerSocket is relative to the directory of the controller, whose path may be too long for a socket.
const controllerSocket = "s"

// controller starts a packages controller, which writes only into its own directory.
func (w *testbed) controller(kubeconfig string, drift time.Duration) (*background, error) {
	dir := w.path("controller")
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	address, err := freeAddress()
	if err != nil {
		return nil, err
	}
	b := &background{metrics: "http://" + address + "/metrics", dir: dir, ended: make(chan struct{})}
	b.cmd = exec.Command(filepath.Join(w.bin, "kubectl-tazuna"), "packages", "controller", "--log-level", "warn", //nolint:noctx // stop ends it
		"--packages-dir", filepath.Join(dir, "packages"), "--socket", controllerSocket, "--metrics-bind-address", address,
		"--drift-interval", drift.String(), "--kubeconfig", kubeconfig)
	b.cmd.Dir = dir
	b.cmd.Env = w.environment()
	b.cmd.Stderr = &b.log
	if err := b.cmd.Start(); err != nil {
		return nil, err
	}
	go func() {
		b.err = b.cmd.Wait()
		close(b.ended)
	}()
	return b, nil
}

func freeAddress() (string, error) {
	l, err := net.Listen("tcp", "127.0.0.1:0") //nolint:noctx // returns at once
	if err != nil {
		return "", err
	}
	return l.Addr().String(), l.Close()
}

// exited returns an error if the controller has ended.
func (b *background) exited() error {
	select {
	case <-b.ended:
		return fmt.Errorf("the controller ended: %w: %s", errors.Join(b.err, io.ErrUnexpectedEOF), end(b.log.String()))
	default:
		return nil
	}
}

// stop interrupts the controller, and kills it after a minute.
func (b *background) stop() {
	_ = b.cmd.Process.Signal(os.Interrupt) // it may have ended
	select {
	case <-b.ended:
	case <-time.After(time.Minute):
		_ = b.cmd.Process.Kill() // it may have ended
		<-b.ended
	}
}

// outcome returns its current memory and its CPU time.
func (b *background) outcome() (out outcome, err error) {
	out = outcome{requests: -1, writes: -1}
	if out.mebibyte, err = b.memory("VmRSS:"); err != nil {
		return out, err
	}
	out.cpu, err = b.metric("process_cpu_seconds_total")
	return out, err
}

// memory returns a field of the process's status, in MiB.
func (b *background) memory(field string) (float64, error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", b.cmd.Process.Pid))
	if err != nil {
		return 0, err
	}
	kibibytes, err := valueOf(bytes.NewReader(status), field)
	return kibibytes / 1024, err
}

// metric returns the value of a metric without labels.
func (b *background) metric(name string) (float64, error) {
	response, err := http.Get(b.metrics) //nolint:noctx // the process was started here and listens on loopback
	if err != nil {
		return 0, err
	}
	defer response.Body.Close()
	return valueOf(response.Body, name)
}

// valueOf returns the number in the line that starts with this name.
func valueOf(text io.Reader, name string) (float64, error) {
	lines := bufio.NewScanner(text)
	for lines.Scan() {
		if fields := strings.Fields(lines.Text()); len(fields) > 1 && fields[0] == name {
			return strconv.ParseFloat(fields[1], 64)
		}
	}
	return 0, errors.Join(lines.Err(), fmt.Errorf("no line starts with %s", name))
}
