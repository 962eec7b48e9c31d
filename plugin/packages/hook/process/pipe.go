//go:build linux || darwin

package process

import (
	"cmp"
	"io"
	"os"
	"time"
)

// pipeEnd is how long to read from a pipe after the group has ended. Only a process that left
// the group can keep the pipe open.
const pipeEnd = 500 * time.Millisecond

type pipe struct {
	read, write *os.File
	into        *capture
	done        chan struct{} // closed when reading has ended; nil before started
}

func newPipe(limit int) (*pipe, error) {
	read, write, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	return &pipe{read: read, write: write, into: newCapture(limit)}, nil
}

// startReading closes this process's copy of the writing end, and starts to read. also may be nil.
func (p *pipe) startReading(also io.Writer) {
	p.write.Close()
	p.done = make(chan struct{})
	go func() {
		defer close(p.done)
		_, _ = io.Copy(io.MultiWriter(p.into, cmp.Or(also, io.Discard)), onlyReader{p.read}) // ends with the pipe, or when drain closes it
	}()
}

// onlyReader hides the WriterTo of os.File, so that all bytes pass through the capture.
type onlyReader struct{ io.Reader }

// drain waits for the end of the stream, but no longer than pipeEnd.
func (p *pipe) drain() {
	select {
	case <-p.done:
	case <-time.After(pipeEnd):
		p.read.Close()
		<-p.done
	}
}

// captured returns the captured data. Call it only after drain.
func (p *pipe) captured() Captured { return p.into.captured() }

func (p *pipe) close() {
	p.write.Close()
	p.read.Close()
}
