package printers

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestWrapBreaksBetweenWords(t *testing.T) {
	for name, c := range map[string]struct{ text, want string }{
		"short":       {"a  b ", "a  b "},
		"words":       {"one two three four five six seven", "one two three four|  five six seven"},
		"indented":    {"top\n  one two three four five", "top|  one two three four|    five"},
		"field":       {"By:   one two three four five", "By:   one two three|      four five"},
		"count":       {"1 to create and 12 refused", "1 to create and|  12 refused"},
		"object":      {"can't get Service shop/web", "can't get|  Service shop/web"},
		"long word":   {"x " + strings.Repeat("a", 20), "x|  " + strings.Repeat("a", 18) + "|  aa"},
		"wide":        {"日本語の文 日本語の文 日本", "日本語の文|  日本語の文 日本"},
		"URL":         {"see https://example.com/a/long/page.md now", "see|  https://example.com/a/long/page.md|  now"},
		"path":        {"open /home/user/shop/tazuna.yaml: denied", "open|  /home/user/shop/tazuna.yaml:|  denied"},
		"command":     {"use: kubectl tazuna state unlock shop; then wait", "use:|  kubectl tazuna state unlock shop;|  then wait"},
		"in prose":    {"run `kubectl tazuna apply -f . --prune` to delete it", "run|  `kubectl tazuna apply -f . --prune`|  to delete it"},
		"quoted":      {`kubectl patch a/b -p '{"a": 1, "b": 2}'. Wait`, `kubectl patch a/b -p '{"a": 1, "b": 2}'.|  Wait`},
		"prose names": {"run: helm rollback first 1 -n in --kube-context it", "run:|  helm rollback first 1 -n in --kube-context it"},
		"not command": {"kubectl owns three fields of this", "kubectl owns three|  fields of this"},
		"colours":     {"one \x1b[31mtwo three four five\x1b[0m", "one \x1b[31mtwo three four\x1b[0m|  \x1b[31mfive\x1b[0m"},
	} {
		if got := strings.Join(Wrap(c.text, 20, 2), "|"); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestObjectLinesAlignFacts(t *testing.T) {
	got := strings.Join(ObjectLines([]ObjectRow{
		{Mark: MarkDone, Name: "Service a/b", Facts: "ready"},
		{Mark: MarkProblem, Name: "Job a/b", Facts: "failed", Details: []string{"exit code 2"}},
		{Mark: MarkWaiting, Name: "Pod a/b", Facts: "waits for a volume that no node can attach"},
	}, NewPalette(false), 40), "\n")
	want := `✓ Service a/b  ready
! Job a/b      failed
    exit code 2
… Pod a/b
    waits for a volume that no node can
      attach`
	if got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestNextCommandStaysOnOneLine(t *testing.T) {
	const line = "Next: kubectl tazuna rollback first -e a --to 4 --context production"
	assert.Equal(t, []string{line}, Wrap(line, 40, 2))
}
