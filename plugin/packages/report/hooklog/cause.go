package hooklog

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

const panicPrefix = "panic: "

var (
	pythonFrame = regexp.MustCompile(`^\s+File "([^"]+)", line (\d+)`)
	// shellError matches the messages of bash, dash and zsh.
	shellError = regexp.MustCompile(`^(hooks/[^:]+|\.\.?/[^:]+): ?(?:line )?(\d+): (.+)`)
)

// FindCause returns the reason why a run of a hook has failed. Without a known form of error, the
// place is the hook.
func FindCause(hook string, result report.RunResult) report.HookCause {
	stdout := FormatLines(result.Stdout)
	stderr := FormatLines(result.Stderr)
	cause := report.HookCause{Place: hook, Message: result.Failure()}
	if readGoPanic(slices.Concat(stdout, stderr), &cause) {
		return cause
	}
	if result.ExitCode <= 0 { // the hook was stopped, or its files are invalid
		return cause
	}
	lines := stderr
	if len(lines) == 0 {
		lines = stdout
	}
	if len(lines) == 0 || readPythonTraceback(lines, &cause) {
		return cause
	}
	cause.Message = lines[len(lines)-1]
	if match := shellError.FindStringSubmatch(cause.Message); match != nil {
		return report.HookCause{Place: match[1] + ":" + match[2], Message: match[3]}
	}
	cause.ExitCode = result.ExitCode
	return cause
}

// readGoPanic cuts the directory of the build from the place. module-sdk requires sources below hooks/.
func readGoPanic(lines []string, cause *report.HookCause) bool {
	start := slices.IndexFunc(lines, func(line string) bool { return strings.HasPrefix(line, panicPrefix) })
	if start < 0 {
		return false
	}
	cause.Message = lines[start]
	crash := PanicError{Stack: strings.Join(lines[start:], "\n")}
	location := crash.Location()
	inPackage := location[strings.LastIndex(location, "/hooks/")+1:]
	cause.Place = cmp.Or(inPackage, cause.Place)
	return true
}

// readPythonTraceback uses the last exception, and its innermost frame in the package.
func readPythonTraceback(lines []string, cause *report.HookCause) (isFound bool) {
	isInTraceback := false
	for _, line := range lines {
		match := pythonFrame.FindStringSubmatch(line)
		switch {
		case match != nil:
			isInTraceback = true
			if strings.HasPrefix(match[1], "hooks/") {
				cause.Place = match[1] + ":" + match[2]
			}
		case isInTraceback && !strings.HasPrefix(line, " "):
			isInTraceback = false
			isFound = true
			cause.Message = line
			cause.IsBreakpoint = line == "bdb.BdbQuit"
		}
	}
	return isFound
}
