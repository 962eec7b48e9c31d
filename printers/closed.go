package printers

import (
	"errors"
	"io"
	"os"
	"syscall"
)

// IgnoreClosed returns nil if the error means that the reader of the output has closed it, as head
// does. That isn't a failure of the command.
func IgnoreClosed(err error) error {
	if errors.Is(err, syscall.EPIPE) || errors.Is(err, io.ErrClosedPipe) || errors.Is(err, os.ErrClosed) {
		return nil
	}
	return err
}
