package hook

import (
	"debug/buildinfo"
	"errors"
	"path/filepath"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// DebugTool is the usual debugger for the language of a hook.
type DebugTool struct {
	// Command is for Debugger.Command. It is "" for an unknown language.
	Command string
	// Advice tells the user how to begin.
	Advice string
}

// FindDebugTool returns the debugger for a loaded hook. env has the PATH. A script is debugged by its
// own interpreter, which Load has found, so only delve can be missing.
func FindDebugTool(h *Hook, env []string) (DebugTool, error) {
	if _, err := buildinfo.ReadFile(h.Path); err != nil {
		return findScriptTool(readInterpreter(h.Path)), nil //nolint:nilerr // it is no Go program
	}
	if isMissingOnPath("dlv", env) {
		return DebugTool{}, errors.New(`delve isn't on the PATH: run "go install github.com/go-delve/delve/cmd/dlv@latest", and add Go's bin directory to the PATH`)
	}
	return DebugTool{
		Command: "dlv exec",
		Advice:  `In delve, type "break FILE:LINE" and "continue". "quit" returns.`,
	}, nil
}

// findScriptTool looks at all words of a script's first line, since env may come first.
func findScriptTool(interpreter []string) DebugTool {
	for _, word := range interpreter {
		switch strings.TrimRight(filepath.Base(word), "0123456789.") {
		case "python":
			return DebugTool{
				Command: shell.Join(interpreter) + " -m pdb",
				Advice:  `In pdb, "n" runs a line, and "c" runs up to an exception. "q" returns.`,
			}
		case "bash", "sh", "dash", "ash", "ksh", "zsh":
			return DebugTool{Command: shell.Join(interpreter) + " -x", Advice: "The shell prints each command after a +."}
		}
	}
	return DebugTool{Advice: `No debugger is known for this hook. To name one, use "packages hooks replay --debug=COMMAND".`}
}
