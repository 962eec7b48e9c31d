package main

import (
	"fmt"
	"os"
	"strings"
)

// longText is the number of lines of a text diff.
const longText = 20000

// text measures the text diff of one large object in files. This includes the start of the program,
// but no cluster.
func (w *testbed) text(t *table, rounds int) error {
	before, err := w.long("before", 0)
	if err != nil {
		return err
	}
	for _, what := range []struct {
		name  string
		every int
	}{{"a line in a hundred changed", 100}, {"every line changed", 1}} {
		after, err := w.long("after", what.every)
		if err != nil {
			return err
		}
		medians, err := w.medians(rounds, repeatCommands(tazuna("diff", "-f", after, "--against", before, "--view", "text")))
		if err != nil {
			return err
		}
		got := medians[0]
		if got.code != 1 {
			return fmt.Errorf("text diff, %s: exit code %d, wanted 1", what.name, got.code)
		}
		r := newRow(fmt.Sprintf("text diff of %d lines, %s, median of %d", longText, what.name, rounds), got)
		r.seconds(1)
		r.memory(w.startMebibytes, 125)
		t.add(r)
	}
	return nil
}

// long writes a ConfigMap with longText lines. In every n-th line one word differs.
func (w *testbed) long(name string, every int) (string, error) {
	var b strings.Builder
	b.WriteString("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: long, namespace: bench}\ndata:\n")
	for i := range longText {
		word := "same"
		if every > 0 && i%every == 0 {
			word = "other"
		}
		fmt.Fprintf(&b, "  line-%05d: %q\n", i, "some text, "+word)
	}
	path := w.path(name + ".yaml")
	return path, os.WriteFile(path, []byte(b.String()), 0o600)
}
