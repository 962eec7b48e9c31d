package cause

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/errorline"
)

const (
	// maxSearchedLines and maxSearchedBytes limit the end of a log that is read.
	maxSearchedLines = 200
	maxSearchedBytes = 1 << 20
	// maxShownLines are shown. They start with linesBeforeError, or with more if the log ends soon after the error.
	maxShownLines    = 10
	linesBeforeError = 3
	// tailLines are quoted if no line clearly is the error.
	tailLines = 3
	// maxShownBytes limits a line.
	maxShownBytes = 500
	// minCutBytes is the length from which the kubelet may have cut off the start of a termination message.
	minCutBytes = 2048
)

// excerpt is the masked part of a program's output that a cause shows. It is zero if the output is blank.
type excerpt struct {
	// quote is the message of the error, with its lines joined. All views show it.
	quote string
	// lines are the message and the lines around it.
	lines []string
	// others are the lines without the message.
	others []string
	// lastLine ends the whole output.
	lastLine string
}

// newExcerpt chooses from masked lines. With mayQuoteTail, a crash without a clear error gets its last lines as the quote.
func newExcerpt(t readiness.Trouble, lines []string, mayQuoteTail bool) excerpt {
	hasEnded := t.Ending == readiness.Exited || t.Ending == readiness.OutOfMemory
	message := errorline.FindMessage(lines, hasEnded)
	if len(message) == 0 {
		return excerpt{}
	}
	if mayQuoteTail && t.Ending == readiness.Exited && !errorline.IsClear(lines, message[0]) {
		message = listTail(lines)
	}
	e := excerpt{lastLine: findLastLine(lines)}
	var quoted []string
	for _, i := range chooseShownLines(lines, message) {
		line := shortenLine(lines[i])
		e.lines = append(e.lines, line)
		if slices.Contains(message, i) {
			quoted = append(quoted, strings.TrimSpace(line))
		} else {
			e.others = append(e.others, line)
		}
	}
	e.quote = strings.Join(quoted, " | ")
	return e
}

// listTail returns the indexes of the last lines that aren't blank.
func listTail(lines []string) (tail []int) {
	for i, line := range lines {
		if strings.TrimSpace(line) != "" {
			tail = append(tail, i)
		}
	}
	return tail[max(0, len(tail)-tailLines):]
}

// chooseShownLines returns the indexes of a message and of its neighbours.
func chooseShownLines(lines []string, message []int) []int {
	shown := errorline.ListContext(lines, message)
	before := max(linesBeforeError, maxShownLines-len(lines[message[0]:]))
	start := max(slices.Index(shown, message[0])-before, 0)
	end := max(start+maxShownLines, slices.Index(shown, message[len(message)-1])+1)
	return shown[start:min(end, len(shown))]
}

// shortenLine keeps both ends of a line. It must only get a masked one, because a part of a secret can't be masked.
func shortenLine(line string) string {
	const gap = " … "
	if len(line) <= maxShownBytes {
		return line
	}
	half := (maxShownBytes - len(gap)) / 2
	return strings.ToValidUTF8(line[:half]+gap+line[len(line)-half:], "")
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
	limit := podlog.Limit{Lines: maxSearchedLines, Bytes: maxSearchedBytes, Since: t.FailingSince}
	lines, err := f.Logs.Tail(ctx, source, t.Previous, limit)
	if err != nil {
		if unlockErr != nil {
			err = unlockErr
		}
		return excerpt{}, []string{podlog.DescribeError(err)}
	}
	if len(lines) == 0 && !t.FailingSince.IsZero() {
		return excerpt{}, []string{"the log has no line since " + t.FailingSince.UTC().Format(time.RFC3339)}
	}
	log = newExcerpt(t, lines, !f.OmitsLogTail)
	if f.OmitsLogTail && log.quote != "" {
		log.lines = []string{log.quote}
		log.others = nil
	}
	return log, nil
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
	return newExcerpt(t, strings.Split(f.Logs.Masker().ScrubOutput(output), "\n"), false)
}
