//go:build linux || darwin

package process

import (
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/creack/pty"
	"golang.org/x/sys/unix"
	"golang.org/x/term"
)

// pollInterval is the time after which a copy notices the end of the program.
const pollInterval = 20 * time.Millisecond

// terminal gives a program a pseudo terminal, and connects that to the user's terminal. So the program
// gets every key, including Ctrl-C, and its output is still captured.
type terminal struct {
	user     *os.File
	userMode *term.State
	// control is this process's side of the pseudo terminal. device is the program's side.
	control, device *os.File
	controlFD       int
	resized         chan os.Signal
	hasEnded        atomic.Bool
	copying         sync.WaitGroup
	outputErr       error
}

func openTerminal(user *os.File, out io.Writer) (streams, error) {
	control, device, err := pty.Open()
	if err != nil {
		return nil, fmt.Errorf("open a pseudo terminal: %w", err)
	}
	t := &terminal{
		user:      user,
		control:   control,
		device:    device,
		controlFD: int(control.Fd()),
		resized:   make(chan os.Signal, 1),
	}
	if err := t.setModes(); err != nil {
		control.Close()
		device.Close()
		return nil, fmt.Errorf("set up the terminal: %w", err)
	}
	signal.Notify(t.resized, syscall.SIGWINCH)
	t.copying.Go(t.copySize)
	t.copying.Go(t.copyInput)
	t.copying.Go(func() { t.outputErr = t.copyOutput(out) })
	return t, nil
}

func (t *terminal) setModes() (err error) {
	if err := pty.InheritSize(t.user, t.device); err != nil {
		return err
	}
	if err := unix.SetNonblock(t.controlFD, true); err != nil {
		return err
	}
	t.userMode, err = term.MakeRaw(int(t.user.Fd()))
	return err
}

func (t *terminal) connect(command *exec.Cmd) {
	command.Stdin = t.device
	command.Stdout = t.device
	command.Stderr = t.device
	command.SysProcAttr.Setpgid = false // the leader of a session also leads a group
	command.SysProcAttr.Setsid = true
	command.SysProcAttr.Setctty = true
}

func (t *terminal) close() error {
	t.hasEnded.Store(true)
	signal.Stop(t.resized)
	close(t.resized)
	t.copying.Wait()
	t.device.Close()
	t.control.Close()
	return errors.Join(t.outputErr, term.Restore(int(t.user.Fd()), t.userMode))
}

func (t *terminal) copySize() {
	for range t.resized {
		_ = pty.InheritSize(t.user, t.device) // the program can go on with the old size
	}
}

// copyInput never blocks in a read, since that would take a key from the next reader of the terminal.
func (t *terminal) copyInput() {
	fd := int(t.user.Fd())
	buffer := make([]byte, 1024)
	for !t.hasEnded.Load() {
		if !awaitData(fd) || t.hasEnded.Load() {
			continue
		}
		n, err := t.user.Read(buffer)
		if err != nil {
			return // the user's terminal is closed, and its SIGHUP ends the run
		}
		t.sendKeys(buffer[:n])
	}
}

// sendKeys waits while the program's input is full.
func (t *terminal) sendKeys(keys []byte) {
	for len(keys) > 0 && !t.hasEnded.Load() {
		n, err := unix.Write(t.controlFD, keys)
		if err != nil {
			time.Sleep(pollInterval)
			continue
		}
		keys = keys[n:]
	}
}

// copyOutput copies until the program has ended, and then once more.
func (t *terminal) copyOutput(out io.Writer) error {
	for {
		isLast := t.hasEnded.Load()
		awaitData(t.controlFD)
		_, err := io.Copy(out, io.LimitReader(bufferedReader(t.controlFD), maxBufferedBytes))
		if errors.Is(err, syscall.EIO) { // the terminal has ended with its program
			return nil
		}
		if err != nil || isLast {
			return err
		}
	}
}

// awaitData reports whether a terminal has data within pollInterval. macOS only supports select for terminals.
func awaitData(fd int) bool {
	var readable unix.FdSet
	readable.Set(fd)
	timeout := unix.NsecToTimeval(pollInterval.Nanoseconds())
	n, err := unix.Select(fd+1, &readable, nil, nil, &timeout)
	return err == nil && n > 0
}
