package printers

import (
	"errors"
	"io"
	"os"
	"runtime"
	"syscall"
)

// IgnoreClosed returns nil if the error means that the reader of the output has closed it, as head
// does. That isn't a failure of the command.
func IgnoreClosed(err error) error {
	const brokenPipe, noData, notConnected = syscall.Errno(109), syscall.Errno(232), syscall.Errno(233)
	isClosedPipe := errors.Is(err, brokenPipe) || errors.Is(err, noData) || errors.Is(err, notConnected)
	if runtime.GOOS == "windows" && isClosedPipe {
		return nil
	}
	if errors.Is(err, syscall.EPIPE) || errors.Is(err, io.ErrClosedPipe) || errors.Is(err, os.ErrClosed) {
		return nil
	}
	return err
}
