package cause

import (
	"context"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/errorline"
)

const (
	// maxSearchedLines and maxSearchedBytes limit the end of a log that is read.
	maxSearchedLines = 200
	maxSearchedBytes = 1 << 20
	// maxShownLines are shown. They start with linesBeforeError, or with more if the log ends soon after the error.
	maxShownLines    = 10
	linesBeforeError = 3
	// maxShownBytes limits a line.
	maxShownBytes = 4096
	// minCutBytes is the length from which the kubelet may have cut off the start of a termination message.
	minCutBytes = 2048
)

// excerpt is the masked part of a program's output that a cause shows. It is zero if the output is blank.
type excerpt struct {
	// quote is the line that names the error, without its indentation. All views show this line.
	quote string
	// lines are the quote and the lines around it.
	lines []string
	// lastLine ends the whole output.
	lastLine string
}

// newExcerpt chooses from masked lines.
func newExcerpt(t readiness.Trouble, lines []string) excerpt {
	lines = cutLines(lines)
	hasEnded := t.Ending == readiness.Exited || t.Ending == readiness.OutOfMemory
	i := errorline.Find(lines, hasEnded)
	if i < 0 {
		return excerpt{}
	}
	start := max(min(i-linesBeforeError, len(lines)-maxShownLines), 0)
	end := min(start+maxShownLines, len(lines))
	return excerpt{quote: strings.TrimSpace(lines[i]), lines: lines[start:end], lastLine: findLastLine(lines)}
}

// cutLines must only get masked lines, because a part of a secret can't be masked.
func cutLines(lines []string) (cut []string) {
	for _, line := range lines {
		if len(line) > maxShownBytes {
			line = strings.ToValidUTF8(line[:maxShownBytes], "") + "…"
		}
		cut = append(cut, line)
	}
	return cut
}

func findLastLine(lines []string) string {
	for _, line := range slices.Backward(lines) {
		text := strings.TrimSpace(line)
		if text != "" {
			return text
		}
	}
	return ""
}

// readLog returns the excerpt from the log of the container in trouble, or a remark why it is missing.
func (f Finder) readLog(ctx context.Context, t readiness.Trouble, unlockErr error) (log excerpt, remarks []string) {
	if !f.ShowsLogs || !t.HasLog() {
		return excerpt{}, nil
	}
	source := podlog.Source{Namespace: t.Pod.GetNamespace(), Pod: t.Pod.GetName(), Container: t.Container}
	lines, err := f.Logs.Tail(ctx, source, t.Previous, podlog.Limit{Lines: maxSearchedLines, Bytes: maxSearchedBytes})
	if err != nil {
		if unlockErr != nil {
			err = unlockErr
		}
		return excerpt{}, []string{podlog.DescribeError(err)}
	}
	return newExcerpt(t, lines), nil
}

// readOutput returns the excerpt from the termination message of a trouble, or from the output of its probe.
func (f Finder) readOutput(ctx context.Context, t readiness.Trouble) excerpt {
	output := t.Output
	if len(output) >= minCutBytes { // a part of a secret can't be masked
		_, output, _ = strings.Cut(output, "\n")
	}
	if strings.TrimSpace(output) == "" || (t.OutputIsLog && !f.ShowsLogs) {
		return excerpt{}
	}
	if f.Logs.Unlock(ctx, f.Pods, t.Pod.Unstructured) != nil {
		return excerpt{quote: mask.Hidden}
	}
	return newExcerpt(t, strings.Split(f.Logs.Scrub(output), "\n"))
}
