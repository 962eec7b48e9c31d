package hook

import (
	"bufio"
	"debug/elf"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// maxInterpreterBytes limits the first line of a script, and the path of a dynamic loader.
const maxInterpreterBytes = 4096

// InterpreterError reports that a hook needs a program that this system doesn't have. The package
// may be valid.
type InterpreterError struct {
	// Interpreter is the program in the first line of a script, or the dynamic loader of a binary.
	Interpreter string
}

// Error names the interpreter.
func (e *InterpreterError) Error() string {
	return "its interpreter " + e.Interpreter + " isn't installed"
}

// checkInterpreter returns an *InterpreterError if the interpreter of a program is missing. env has
// the PATH that "#!/usr/bin/env NAME" searches. Starting the program reports all other problems.
func checkInterpreter(path string, env []string) error {
	words := readInterpreter(path)
	if len(words) == 0 || !filepath.IsAbs(words[0]) {
		return nil
	}
	name := words[0]
	if filepath.Base(name) == "env" && len(words) > 1 && !strings.ContainsAny(words[1], "/=") && words[1][0] != '-' {
		if !isMissing(name) && !isMissingOnPath(words[1], env) {
			return nil
		}
		return &InterpreterError{Interpreter: name + " " + words[1]}
	}
	if isMissing(name) {
		return &InterpreterError{Interpreter: name}
	}
	return nil
}

// readInterpreter returns the interpreter of a program and its arguments. It returns nil if the
// program has none, or can't be read.
func readInterpreter(path string) []string {
	in, err := os.Open(path)
	if err != nil {
		return nil
	}
	defer in.Close()
	line, _ := bufio.NewReader(io.LimitReader(in, maxInterpreterBytes)).ReadString('\n') // a script may have only one line
	if rest, isScript := strings.CutPrefix(line, "#!"); isScript {
		return strings.Fields(rest)
	}
	binary, err := elf.NewFile(in)
	if err != nil {
		return nil
	}
	for _, segment := range binary.Progs {
		if segment.Type == elf.PT_INTERP {
			loader, _ := bufio.NewReader(io.LimitReader(segment.Open(), maxInterpreterBytes)).ReadString(0)
			return []string{strings.TrimSuffix(loader, "\x00")}
		}
	}
	return nil
}

func isMissing(path string) bool {
	_, err := os.Stat(path)
	return errors.Is(err, fs.ErrNotExist)
}

// isMissingOnPath returns false without a PATH, because env then searches its own default.
func isMissingOnPath(name string, env []string) bool {
	for _, entry := range env {
		if dirs, ok := strings.CutPrefix(entry, "PATH="); ok {
			return !slices.ContainsFunc(filepath.SplitList(dirs), func(dir string) bool {
				return !filepath.IsAbs(dir) || !isMissing(filepath.Join(dir, name))
			})
		}
	}
	return false
}
