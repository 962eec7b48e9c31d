package errorline

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// splitMarked returns the lines of a log, and the indexes of those that start with one of the marks.
func splitMarked(log string, marks ...string) (lines []string, marked []int) {
	lines = strings.Split(log, "\n")
	for i := range lines {
		for _, mark := range marks {
			if rest, found := strings.CutPrefix(lines[i], mark); found {
				lines[i] = rest
				marked = append(marked, i)
			}
		}
	}
	return lines, marked
}

// The lines of each message start with an arrow.
func TestMessageHasItsFirstLineAndUpToThreeMore(t *testing.T) {
	const stack = "\tat shop.App.start(App.java:10)\n"
	const outer = "10:00:04 ERROR run failed\njava.lang.IllegalStateException: no component\n" + stack
	const traceback = "Traceback (most recent call last):\n  File \"a.py\", line 3, in <module>\n    load()\n"
	for name, log := range map[string]string{
		"inner error":             outer + "→Caused by: java.sql.SQLException: checksum differs\n→-> stored: 1\n→-> built: 2\n" + stack,
		"long inner error":        outer + "→Caused by: a.Failure: 20 faults\n→a\n→b\n→c\n" + strings.Repeat("d\n", 17) + stack,
		"inner error with levels": outer + "→Caused by: a.SQLException:\n→V3 failed\n-----\n→Message: ERROR: no table\n\t... 9 more",
		"inner error, no frames":  outer + "→Caused by: java.io.IOException: disk\n\t... 9 more\nbye",
		"exception below heading": "fail: Shop.Host[11]\n→      System.InvalidOperationException: no address\n         at Shop.Open()",
		"sentence below heading":  "→crit: Shop.Host[11]\n→      The queue has no address.\ninfo: Shop.Host[0]\n      Bye",
		"list of fields":          traceback + "→a.ValidationError: 1 error\n→mail_sender\n→  has no value",
		"lines without indent":    traceback + "→ValueError: bad settings\n→port is 0\n→host is empty",
		"cleanup after the error": traceback + "→RuntimeError: no broker\nclosed pool 0",
		"lines of a dated entry":  "→10:00:00 ERROR bad settings\n→port is 0\n10:00:01 INFO bye",
		"detail of a server":      "→10:00:00 FATAL:  bad permissions\n→10:00:00 DETAIL:  use 0700",
		"cause after a blank":     "→Error: no settings\n\n→Caused by:\n→    No such file",
		"usage after the error":   "→flag provided but not defined: -w\nUsage of server:\n  -bucket string",
		"frames of two lines":     "→panic: nil map\n\ngoroutine 1 [running]:\nmain.count(...)\n\t/app/main.go:5",
		"next entry":              "→ERROR no database\nINFO bye",
	} {
		lines, want := splitMarked(log, "→")
		assert.Equal(t, want, FindMessage(lines, true), name)
	}
}

func TestRequestsOfARunningProgramDontContinueItsError(t *testing.T) {
	assert.Equal(t, []int{0}, FindMessage([]string{"ConnectionError: no cache", "GET /health 503"}, false))
}

// The message starts with an arrow, and each other line that stays with a plus.
func TestContextHasTwoFramesAndNoRepetition(t *testing.T) {
	for name, log := range map[string]string{
		"own stack":    "+a.Exception: outer\n\tat a\n\tat b\n→Caused by: inner\n+\tat c\n+\tat d\n\tat e\n\t... 2 more\n+bye",
		"stack above":  "+Traceback\n  File \"a\", line 1\n    a()\n+  File \"b\", line 2\n+    b()\n    ^^^\n+  File \"c\", line 3\n→KeyError: 'x'",
		"functions":    "→panic: x\n\ngoroutine 1 [running]:\n+main.a()\n+\t/a.go:1\n+main.b()\n+\t/a.go:2\nmain.c()\n\t/a.go:3",
		"times":        "2027-01-04T10:00:01.5Z no route\n2027-01-04T10:00:02Z retry\n+2027-01-04T10:00:03Z retry\n→2027-01-04T10:00:04Z no route",
		"epoch":        "{\"ts\":1798972955.3,\"msg\":\"a\"}\n→{\"ts\":1798972956.1,\"msg\":\"a\"}",
		"other number": "+10:00:01 port 80\n→10:00:02 port 81",
	} {
		_, message := splitMarked(log, "→")
		lines, want := splitMarked(log, "→", "+")
		assert.Equal(t, want, ListContext(lines, message), name)
	}
}
