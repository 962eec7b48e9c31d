//go:build linux || darwin

package process

import (
	"errors"
	"io"
	"os"
	"os/exec"
	"syscall"
	"time"
)

const (
	// maxPipeWait is how long to wait for new output after the group has ended. Only a process that
	// left the group can keep the pipe open.
	maxPipeWait = 500 * time.Millisecond
	// maxBufferedBytes is the size of the largest pipe that an unprivileged program can request.
	maxBufferedBytes = 1 << 20
)

// pipes connects standard output and standard error to a pipe each.
type pipes struct {
	stdin          *os.File // nil means empty input
	stdout, stderr *pipe
}

func openPipes(stdin *os.File, stdout, stderr io.Writer) (streams, error) {
	outPipe, err := newPipe(stdout)
	if err != nil {
		return nil, err
	}
	errPipe, err := newPipe(stderr)
	if err != nil {
		return nil, errors.Join(err, outPipe.close())
	}
	return &pipes{stdin: stdin, stdout: outPipe, stderr: errPipe}, nil
}

func (p *pipes) connect(command *exec.Cmd) {
	if p.stdin != nil {
		command.Stdin = p.stdin
	}
	command.Stdout = p.stdout.write
	command.Stderr = p.stderr.write
}

func (p *pipes) close() error { return errors.Join(p.stdout.close(), p.stderr.close()) }

// pipe copies one output of a program to a writer.
type pipe struct {
	read, write *os.File
	copied      chan error
}

func newPipe(to io.Writer) (*pipe, error) {
	read, write, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	p := &pipe{read: read, write: write, copied: make(chan error, 1)}
	go func() { p.copied <- p.copyTo(to) }()
	return p, nil
}

// copyTo copies until the pipe ends. On a busy machine, the deadline can pass before the output of
// the group is read. So the deadline only ends the waiting, and buffered output is still copied.
func (p *pipe) copyTo(to io.Writer) error {
	_, err := io.Copy(to, p.read)
	if !errors.Is(err, os.ErrDeadlineExceeded) {
		return err
	}
	raw, err := p.read.SyscallConn()
	if err != nil {
		return err
	}
	var copyErr error
	err = raw.Control(func(fd uintptr) {
		_, copyErr = io.Copy(to, io.LimitReader(bufferedReader(fd), maxBufferedBytes))
	})
	return errors.Join(err, copyErr)
}

func (p *pipe) close() error {
	defer p.read.Close()
	p.write.Close()
	if err := p.read.SetReadDeadline(time.Now().Add(maxPipeWait)); err != nil {
		return err
	}
	return <-p.copied
}

// bufferedReader reads a non-blocking file descriptor. It ends when no data is available.
type bufferedReader int

func (fd bufferedReader) Read(buffer []byte) (int, error) {
	n, err := syscall.Read(int(fd), buffer)
	if n == 0 || errors.Is(err, syscall.EAGAIN) {
		return 0, io.EOF
	}
	return max(n, 0), err
}
