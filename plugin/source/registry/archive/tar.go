package archive

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/klauspost/compress/zstd"
)

// maxWindow is the memory limit for decompressing a zstd stream, in bytes.
const maxWindow = 128 << 20

// Tar unpacks an archive. It detects from the first bytes whether the archive is
// compressed with gzip or zstd.
func (x *Extractor) Tar(ctx context.Context, in io.Reader) error {
	clear(x.written)
	source := withContext(ctx, in)
	entry, err := x.unpackTar(source)
	if err != nil {
		return &Error{Entry: entry, Err: source.findCause(err)}
	}
	return nil
}

// unpackTar unpacks all entries. If it fails, it returns the name of the faulty entry.
func (x *Extractor) unpackTar(source *contextReader) (entry string, err error) {
	plain, done, err := decompress(source)
	if err != nil {
		return "", err
	}
	defer done()
	bounded := &boundedReader{in: plain, left: x.limits.Bytes + headerRoom}
	for archive := tar.NewReader(bounded); ; {
		header, err := archive.Next()
		if errors.Is(err, io.EOF) {
			break
		}
		if err != nil {
			return "", err
		}
		if err := x.unpackEntry(header, archive); err != nil {
			return header.Name, err
		}
	}
	// Read the padding and any other data after the end of the archive.
	if _, err := io.Copy(io.Discard, bounded); err != nil {
		return "", err
	}
	_, err = io.Copy(io.Discard, source)
	return "", err
}

func (x *Extractor) unpackEntry(h *tar.Header, content io.Reader) error {
	if h.Typeflag == tar.TypeXGlobalHeader {
		return x.checkLimits(0)
	}
	name, err := x.clean(h.Name)
	if err != nil {
		return err
	}
	if err := x.checkLimits(h.Size); err != nil {
		return err
	}
	if h.Typeflag == tar.TypeDir {
		return x.directory(name)
	}
	if name == "." {
		return fmt.Errorf("%w: the root entry isn't a directory", ErrFormat)
	}
	if isWhiteout(name) {
		return x.whiteout(name)
	}
	switch h.Typeflag {
	case tar.TypeReg:
		return x.writeFile(name, h.FileInfo().Mode(), h.Size, content)
	case tar.TypeSymlink:
		return x.symlink(name, h.Linkname)
	case tar.TypeLink:
		return x.hardlink(name, h.Linkname)
	}
	return fmt.Errorf("%w: wanted a file, a directory or a link, found %s", ErrUnsafe, typeName(h.Typeflag))
}

func typeName(flag byte) string {
	switch flag {
	case tar.TypeChar, tar.TypeBlock:
		return "a device"
	case tar.TypeFifo:
		return "a pipe"
	}
	return fmt.Sprintf("type %q", flag)
}

// decompress detects the compression of the input. done releases the decompressor.
func decompress(in io.Reader) (plain io.Reader, done func(), err error) {
	buffered := bufio.NewReader(in)
	start, err := buffered.Peek(4)
	if err != nil && !errors.Is(err, io.EOF) {
		return nil, nil, err
	}
	switch {
	case bytes.HasPrefix(start, []byte{0x1f, 0x8b}):
		unzipped, err := gzip.NewReader(buffered)
		if err != nil {
			return nil, nil, err
		}
		return unzipped, func() {}, nil
	case bytes.Equal(start, []byte{0x28, 0xb5, 0x2f, 0xfd}):
		decoder, err := zstd.NewReader(buffered, zstd.WithDecoderConcurrency(1),
			zstd.WithDecoderMaxMemory(maxWindow), zstd.WithDecoderMaxWindow(maxWindow))
		if err != nil {
			return nil, nil, err
		}
		return decoder, decoder.Close, nil
	}
	return buffered, func() {}, nil
}

// boundedReader returns an error instead of io.EOF when the limit is exceeded.
type boundedReader struct {
	in   io.Reader
	left int64
}

// Read implements io.Reader.
func (b *boundedReader) Read(p []byte) (int, error) {
	n, err := b.in.Read(p)
	b.left -= int64(n)
	if b.left < 0 {
		return n, fmt.Errorf("%w: the archive is longer than its limits allow", ErrTooLarge)
	}
	return n, err
}

// contextReader fails when its context ends. It remembers the last error that it
// returned.
type contextReader struct {
	ctx context.Context
	in  io.Reader
	err error
}

func withContext(ctx context.Context, in io.Reader) *contextReader {
	return &contextReader{ctx: ctx, in: in}
}

// Read implements io.Reader.
func (r *contextReader) Read(p []byte) (n int, err error) {
	if err = context.Cause(r.ctx); err == nil {
		n, err = r.in.Read(p)
	}
	if err != nil && !errors.Is(err, io.EOF) {
		r.err = err
	}
	return n, err
}

// findCause returns the error that caused err. That is the reader's own error if there is
// one. An error without a known kind becomes an ErrFormat.
func (r *contextReader) findCause(err error) error {
	var path *fs.PathError
	var link *os.LinkError
	switch {
	case r.err != nil:
		return r.err
	case errors.Is(err, ErrFormat), errors.Is(err, ErrTooLarge), errors.Is(err, ErrUnsafe),
		errors.As(err, &path), errors.As(err, &link):
		return err
	}
	return fmt.Errorf("%w: %w", ErrFormat, err)
}
