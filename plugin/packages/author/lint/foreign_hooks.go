package lint

import (
	"bytes"
	"debug/elf"
	"encoding/binary"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// FindForeignHooks returns a finding for each hook that is compiled for another platform than its image, which is
// linux/amd64. No controller in a cluster can start such a hook, and Deckhouse skips it silently.
func FindForeignHooks(b *bundle.Bundle, severity report.Severity) (all []report.Finding) {
	// The build reports the files that can't be read.
	_ = fs.WalkDir(b.FS, "hooks", func(name string, entry fs.DirEntry, err error) error {
		if err != nil || bundle.Hidden(name) {
			return nil //nolint:nilerr // see above
		}
		if entry.IsDir() && (entry.Name() == "lib" || entry.Name() == "venv") { // they have no hooks
			return fs.SkipDir
		}
		if system := findForeignSystem(readProgramHeader(b.FS, name)); system != "" {
			text := fmt.Sprintf("the hook is compiled for %s, but clusters run hooks on linux/amd64: run %s",
				system, formatBuildCommand(findSources(b, name), strings.TrimSuffix(name, ".exe")))
			all = append(all, report.Finding{Severity: severity, Rule: unbuiltRule, File: name, Text: text})
		}
		return nil
	})
	return all
}

// machineOffset is the place of the processor in an ELF header.
const machineOffset = elf.EI_NIDENT + 2

// readProgramHeader returns the first bytes of a file that may be a program, or nil. Windows has no modes, so the
// name counts too.
func readProgramHeader(files fs.FS, name string) []byte {
	info, err := fs.Stat(files, name)
	if err != nil || !info.Mode().IsRegular() {
		return nil
	}
	if info.Mode()&0o111 == 0 && !slices.Contains([]string{"", ".exe"}, path.Ext(name)) {
		return nil
	}
	file, err := files.Open(name)
	if err != nil {
		return nil
	}
	defer func() { _ = file.Close() }() // it was only read
	header := make([]byte, machineOffset+2)
	if _, err := io.ReadFull(file, header); err != nil {
		return nil
	}
	return header
}

// findForeignSystem returns "" for a program of linux/amd64, and for any other file.
func findForeignSystem(header []byte) string {
	hasPrefix := func(magic string) bool { return bytes.HasPrefix(header, []byte(magic)) }
	switch {
	case slices.ContainsFunc([]string{"\xcf\xfa\xed\xfe", "\xce\xfa\xed\xfe", "\xca\xfe\xba\xbe"}, hasPrefix):
		return "macOS"
	case hasPrefix("MZ") && bytes.IndexByte(header, 0) >= 0:
		return "Windows"
	case hasPrefix(elf.ELFMAG):
		abi := elf.OSABI(header[elf.EI_OSABI])
		if abi != elf.ELFOSABI_NONE && abi != elf.ELFOSABI_LINUX {
			return strings.TrimPrefix(abi.String(), "ELFOSABI_")
		}
		machine := elf.Machine(binary.LittleEndian.Uint16(header[machineOffset:]))
		if elf.Data(header[elf.EI_DATA]) == elf.ELFDATA2MSB {
			machine = elf.Machine(binary.BigEndian.Uint16(header[machineOffset:]))
		}
		if machine != elf.EM_X86_64 {
			return strings.TrimPrefix(machine.String(), "EM_")
		}
	}
	return ""
}

// findSources returns the directory of a program's main package, or the usual one.
func findSources(b *bundle.Bundle, file string) string {
	for _, p := range b.GoPrograms() {
		if p.File == file {
			return p.Dir
		}
	}
	return "hooks/batch"
}
