package inputfile

import (
	"bytes"
	"errors"
	"io/fs"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// ReadText returns the content of a text file after [Decode].
func ReadText(path string) ([]byte, error) { return ReadTextWith(Read, path) }

// ReadTextFS is ReadText for a file of a file system.
func ReadTextFS(files fs.FS, name string) ([]byte, error) {
	return ReadTextWith(func(name string) ([]byte, error) { return ReadFS(files, name) }, name)
}

// ReadTextWith is ReadText for a file that another function reads. That function must limit the size.
func ReadTextWith(read func(path string) ([]byte, error), path string) ([]byte, error) {
	data, err := read(path)
	if err != nil {
		return nil, err
	}
	return Decode(data), nil
}

// Decode returns the content of a file as UTF-8 without a byte order mark. A CR that ends a line alone becomes LF,
// because a search for "---" or for the end of a comment would miss it. Truncated UTF-16 stays as it is, so that
// [CheckEncoding] refuses it.
func Decode(data []byte) []byte {
	if isTruncatedUTF16(data) {
		return data
	}
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), data) // neither decoder fails
	if bytes.Count(text, []byte("\r")) == bytes.Count(text, []byte("\r\n")) {
		return text
	}
	text = bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
	return bytes.ReplaceAll(text, []byte("\r"), []byte("\n"))
}

func isTruncatedUTF16(data []byte) bool {
	hasMark := bytes.HasPrefix(data, []byte("\xff\xfe")) || bytes.HasPrefix(data, []byte("\xfe\xff"))
	return hasMark && len(data)%2 == 1
}

var errTruncatedUTF16 = errors.New("the file is UTF-16, and ends in the middle of a character: check that it is complete, and save it as UTF-8")

// ErrEncoding means that a line has an invalid byte or a NUL.
var ErrEncoding = errors.New("invalid UTF-8 byte: save the file as UTF-8")

// CheckEncoding returns ErrEncoding with its line, counted from 1. Parsers would silently change such text.
// For truncated UTF-16, it returns another error and line 1.
func CheckEncoding(text []byte) (line int, err error) {
	if isTruncatedUTF16(text) {
		return 1, errTruncatedUTF16
	}
	for content := range bytes.Lines(text) {
		line++
		if !utf8.Valid(content) || bytes.IndexByte(content, 0) >= 0 {
			return line, ErrEncoding
		}
	}
	return 0, nil
}
