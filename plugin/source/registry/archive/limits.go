package archive

import (
	"errors"
	"fmt"
)

// These are the kinds of errors, for errors.Is.
var (
	// ErrTooLarge reports that a limit is exceeded.
	ErrTooLarge = errors.New("too large")
	// ErrUnsafe reports an entry that would lead out of the directory, or whose type
	// isn't allowed.
	ErrUnsafe = errors.New("unsafe")
	// ErrFormat reports input that isn't a valid archive.
	ErrFormat = errors.New("invalid archive")
)

// Error reports a fault of an entry.
type Error struct {
	// Entry is the name in the archive. It is empty if the fault concerns the whole
	// archive.
	Entry string
	// Err is the cause. It usually wraps one of the kinds above.
	Err error
}

// Error returns `archive entry "a/b": …`.
func (e *Error) Error() string {
	if e.Entry == "" {
		return "archive: " + e.Err.Error()
	}
	return fmt.Sprintf("archive entry %q: %s", e.Entry, e.Err)
}

// Unwrap returns the cause.
func (e *Error) Unwrap() error { return e.Err }

// Limits are the limits for all archives of one Extractor together.
type Limits struct {
	// Bytes limits the total size of all files, File the size of each file.
	Bytes, File int64
	// Entries limits the number of entries in the archives, including whiteouts.
	Entries int
	// Depth limits the number of names in a path.
	Depth int
}

// DefaultLimits returns limits that fit packages and charts: 1 GiB in total, 256 MiB
// for a file, 10,000 entries and 32 names in a path.
func DefaultLimits() Limits {
	return Limits{Bytes: 1 << 30, File: 256 << 20, Entries: 10_000, Depth: 32}
}

// headerRoom is the limit for headers and padding of an archive, in bytes.
const headerRoom = 64 << 20

// checkLimits checks the limits for one entry before it is unpacked.
func (x *Extractor) checkLimits(size int64) error {
	x.entries++
	if x.entries > x.limits.Entries {
		return fmt.Errorf("%w: more than %d entries", ErrTooLarge, x.limits.Entries)
	}
	if size < 0 || size > x.limits.File {
		return fmt.Errorf("%w: %d bytes, the limit per file is %d", ErrTooLarge, size, x.limits.File)
	}
	x.bytes += size
	if x.bytes > x.limits.Bytes {
		return fmt.Errorf("%w: more than %d bytes in total", ErrTooLarge, x.limits.Bytes)
	}
	return nil
}
