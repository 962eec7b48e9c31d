//go:build unix

package cli

import (
	"os"
	"sync"
	"sync/atomic"

	"github.com/charmbracelet/x/termios"
	"golang.org/x/sys/unix"
)

// readKeys passes the input of a terminal to press until stop is called. Ctrl-C and Ctrl-Z remain
// signals. A process in the background leaves the terminal alone, since it would be suspended.
func readKeys(terminal *os.File, press func(input []byte)) (stop func(), isReading bool) {
	fd := int(terminal.Fd())
	var stopped atomic.Bool
	var reader sync.WaitGroup
	if !setLineMode(fd, false) {
		return func() {}, false
	}
	reader.Go(func() {
		for buffer := make([]byte, 64); !stopped.Load(); {
			var readable unix.FdSet
			if setLineMode(fd, false) { // again, because a shell resets the mode after Ctrl-Z
				readable.Set(fd)
			}
			if n, err := unix.Select(fd+1, &readable, nil, nil, &unix.Timeval{Usec: 50_000}); err != nil || n == 0 {
				continue
			}
			n, err := unix.Read(fd, buffer)
			if err != nil || n == 0 {
				return
			}
			press(buffer[:n])
		}
	})
	return sync.OnceFunc(func() {
		stopped.Store(true)
		reader.Wait()
		setLineMode(fd, true)
	}), true
}

// setLineMode switches line editing and echo. It reports whether it succeeded.
func setLineMode(fd int, on bool) bool {
	foreground, err := unix.IoctlGetInt(fd, unix.TIOCGPGRP)
	if err != nil || foreground != unix.Getpgrp() {
		return false
	}
	mode, err := termios.GetTermios(fd)
	return err == nil && termios.SetTermios(fd, uint32(mode.Ispeed), uint32(mode.Ospeed), //nolint:unconvert // wider on macOS
		nil, nil, nil, nil, map[termios.L]bool{termios.ICANON: on, termios.ECHO: on}) == nil
}
