package yamlio

import (
	"bytes"
	"encoding/binary"
	"slices"
	"unicode/utf16"
	"unicode/utf8"
)

// Text returns the content of a file as UTF-8, with LF for each CR that ends a line alone. It
// decodes UTF-16 with a byte order mark, as PowerShell writes it.
func Text(data []byte) []byte {
	for _, order := range []binary.ByteOrder{binary.LittleEndian, binary.BigEndian} {
		if len(data) < 2 || len(data)%2 == 1 || order.Uint16(data) != 0xfeff {
			continue
		}
		units := make([]uint16, len(data)/2-1)
		for i := range units {
			units[i] = order.Uint16(data[2+2*i:])
		}
		data = []byte(string(utf16.Decode(units)))
	}
	if bytes.Count(data, []byte("\r")) == bytes.Count(data, []byte("\r\n")) {
		return data
	}
	return bytes.ReplaceAll(bytes.ReplaceAll(data, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
}

// checkEncoding refuses input that isn't UTF-8, because parsers would silently change values.
func (r *Reader) checkEncoding(data []byte) bool {
	switch {
	case bytes.HasPrefix(data, []byte("\xff\xfe")) || bytes.HasPrefix(data, []byte("\xfe\xff")):
		r.FoundAt(0, "", "the file is UTF-16, and ends in the middle of a character")
	case len(data) > 1 && (data[0] == 0) != (data[1] == 0):
		r.FoundAt(0, "", "the file looks like UTF-16 without a byte order mark: save it as UTF-8")
	case !utf8.Valid(data):
		line := slices.IndexFunc(bytes.Split(data, []byte("\n")), func(line []byte) bool { return !utf8.Valid(line) })
		r.FoundAt(r.Offset+line+1, "", "invalid UTF-8 byte")
	default:
		return true
	}
	return false
}
