//go:build linux || darwin

package hook

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

// dynamicBinary returns an ELF file that only names its dynamic loader.
func dynamicBinary(t *testing.T, loader string) string {
	t.Helper()
	const headerBytes, segmentBytes = 64, 56
	header := elf.Header64{Version: 1, Phoff: headerBytes, Phentsize: segmentBytes, Phnum: 1}
	copy(header.Ident[:], elf.ELFMAG+"\x02\x01\x01") // 64 bits, little endian, version 1
	segment := elf.Prog64{Type: uint32(elf.PT_INTERP), Off: headerBytes + segmentBytes, Filesz: uint64(len(loader) + 1)}
	var file bytes.Buffer
	require.NoError(t, binary.Write(&file, binary.LittleEndian, header))
	require.NoError(t, binary.Write(&file, binary.LittleEndian, segment))
	return file.String() + loader + "\x00"
}

func TestMissingInterpreterIsNamed(t *testing.T) {
	for name, tt := range map[string]struct{ program, want string }{
		"installed":            {"#!/bin/sh\n", ""},
		"missing":              {"#! /no/sh -e\necho\n", "/no/sh"},
		"without a line end":   {"#!/no/sh", "/no/sh"},
		"on the PATH":          {"#!/usr/bin/env sh\n", ""},
		"not on the PATH":      {"#!/usr/bin/env no-python\n", "/usr/bin/env no-python"},
		"env is missing":       {"#!/no/env sh\n", "/no/env sh"},
		"env with options":     {"#!/usr/bin/env -S sh -e\n", ""},
		"Windows line ends":    {"#!/bin/sh\r\n", ""},
		"in the package":       {"#!lib/run\n", ""},
		"empty first line":     {"#!\n", ""},
		"not a program":        {"echo\n", ""},
		"missing loader":       {dynamicBinary(t, "/no/ld.so"), "/no/ld.so"},
		"loader that is there": {dynamicBinary(t, "/bin/sh"), ""},
	} {
		t.Run(name, func(t *testing.T) {
			path := filepath.Join(t.TempDir(), "hook")
			require.NoError(t, os.WriteFile(path, []byte(tt.program), 0o600))
			err := checkInterpreter(path, []string{"PATH=/usr/bin:/bin"})
			if tt.want == "" {
				assert.NoError(t, err)
				return
			}
			assert.Equal(t, &InterpreterError{Interpreter: tt.want}, err)
		})
	}
}
