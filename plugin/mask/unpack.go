package mask

import (
	"archive/zip"
	"bytes"
	"compress/bzip2"
	"compress/gzip"
	"compress/zlib"
	"encoding/base32"
	"encoding/base64"
	"encoding/hex"
	"io"
	"strings"
	"unicode"
	"unicode/utf8"
)

const (
	// maxUnpacked limits the unpacked size of one text, in bytes.
	maxUnpacked = 8 << 20
	// maxLayers limits nested encodings and compressions.
	maxLayers = 6
)

// unpack decodes and decompresses a text repeatedly. It returns the result of each
// step, or nothing for ordinary text. complete is false if a limit was reached or a
// compressed part can't be read.
func unpack(text string) (layers []string, complete bool) {
	left := maxUnpacked
	for range maxLayers {
		inner, packed, ok := unpackOnce(text, left)
		if !packed {
			return layers, true
		}
		left -= len(inner)
		if !ok || left <= 0 {
			return layers, false
		}
		text = string(inner)
		layers = append(layers, text)
	}
	return layers, false
}

// unpackOnce reverses one encoding or compression. ok is false if it fails or the
// result has more than most bytes.
func unpackOnce(text string, maxBytes int) (inner []byte, packed, ok bool) {
	if !isCompressed(text) {
		inner, packed = decodeText(text)
		return inner, packed, true
	}
	var r io.Reader
	var err error
	switch text[:2] {
	case "\x1f\x8b":
		r, err = gzip.NewReader(strings.NewReader(text))
	case "BZ":
		r = bzip2.NewReader(strings.NewReader(text))
	case "PK":
		r, err = unzip(text)
	default:
		r, err = zlib.NewReader(strings.NewReader(text))
	}
	if err != nil {
		return nil, true, false
	}
	inner, err = io.ReadAll(io.LimitReader(r, int64(maxBytes)+1))
	return inner, true, err == nil && len(inner) <= maxBytes
}

// isCompressed recognises compression formats by their first bytes.
func isCompressed(text string) bool {
	for _, begin := range []string{"\x1f\x8b\x08", "BZh", "PK\x03\x04", "x\x01", "x\x5e", "x\x9c", "x\xda"} {
		if strings.HasPrefix(text, begin) {
			return !isReadable([]byte(text))
		}
	}
	return false
}

// unzip returns the content of all files in an archive, one after the other.
func unzip(text string) (io.Reader, error) {
	archive, err := zip.NewReader(strings.NewReader(text), int64(len(text)))
	if err != nil {
		return nil, err
	}
	var parts []io.Reader
	for _, file := range archive.File {
		r, err := file.Open()
		if err != nil {
			return nil, err
		}
		parts = append(parts, r)
	}
	return io.MultiReader(parts...), nil
}

// minCodeBytes is the minimum length of a text that may be encoded. Shorter words often
// decode to readable text by chance.
const minCodeBytes = 12

// decodeText decodes base64, base32 or hexadecimal text and ignores line breaks. It
// only succeeds if the result is readable or compressed, because most words are also
// valid base64.
func decodeText(text string) ([]byte, bool) {
	code := strings.TrimRight(strings.TrimSpace(text), "=")
	if len(code) < minCodeBytes || strings.IndexFunc(code, notInCode) >= 0 {
		return nil, false
	}
	code = strings.NewReplacer("\r", "", "\n", "").Replace(code)
	for _, decode := range []func(string) ([]byte, error){
		hex.DecodeString,
		base32.StdEncoding.WithPadding(base32.NoPadding).DecodeString,
		base64.RawStdEncoding.DecodeString,
		base64.RawURLEncoding.DecodeString,
	} {
		data, err := decode(code)
		if err == nil && (isReadable(data) || isCompressed(string(data))) {
			return data, true
		}
	}
	return nil, false
}

func notInCode(c rune) bool {
	return c > unicode.MaxASCII || (!isLetter(byte(c)) && !strings.ContainsRune("0123456789+/-_\r\n", c))
}

// isReadable reports whether data is printable text.
func isReadable(data []byte) bool {
	isBinary := func(c rune) bool {
		return !unicode.IsPrint(c) && !unicode.IsSpace(c)
	}
	return utf8.Valid(data) && !bytes.ContainsFunc(data, isBinary)
}
