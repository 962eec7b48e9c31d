package main

import (
	"fmt"
	"regexp"
)

// rival is another program that does the same work with the same objects, in its own namespace.
type rival struct {
	name, namespace string
	// install, update and remove return the command for a version of the objects.
	install, update, remove func(w *testbed, n, version int) (command, error)
	// diff is nil if the program has no diff.
	diff func(w *testbed, n, version int) (command, error)
	// gave is the reason why an earlier step failed. Then later steps can't be measured.
	gave string
}

// rivals returns kubectl and helm, with namespaces for this set.
func rivals(set string) []*rival {
	return []*rival{kubectlRival("kubectl-" + set), helmRival("helm-" + set)}
}

func kubectlRival(namespace string) *rival {
	with := func(differs bool, verb string, flags ...string) func(w *testbed, n, version int) (command, error) {
		return func(w *testbed, n, version int) (command, error) {
			file, err := w.mixed(namespace, n, version)
			return command{program: "kubectl", args: append(append([]string{verb}, flags...), "-f", file), differs: differs}, err
		}
	}
	apply := with(false, "apply", "--server-side")
	return &rival{
		name: "kubectl", namespace: namespace,
		install: apply, update: apply, remove: with(false, "delete"), diff: with(true, "diff", "--server-side"),
	}
}

// helmRival returns helm, which has no diff. Its timeout is the same as that of every program here,
// so that a large set isn't refused just because of it.
func helmRival(namespace string) *rival {
	with := func(verb string) func(w *testbed, n, version int) (command, error) {
		return func(w *testbed, n, version int) (command, error) {
			chart, err := w.chart(namespace, n, version)
			return helm(verb, "bench", chart, "--namespace", namespace, "--timeout", limit.String()), err
		}
	}
	return &rival{
		name: "helm", namespace: namespace, install: with("install"), update: with("upgrade"),
		remove: func(*testbed, int, int) (command, error) {
			return helm("uninstall", "bench", "--namespace", namespace, "--timeout", limit.String()), nil
		},
	}
}

// title returns the name of a command in the table.
func title(c command) string {
	text := c.program + " " + c.args[0]
	if len(c.args) > 1 && c.args[1] == "--server-side" {
		text += " --server-side"
	}
	return text
}

// do measures one step of the program. If it fails, the line has the reason, and there is no error.
func (r *rival) do(w *testbed, step func(w *testbed, n, version int) (command, error), n, version int) (line, error) {
	c, err := step(w, n, version)
	if err != nil {
		return line{}, err
	}
	l := line{program: title(c)}
	if r.gave != "" {
		l.instead = r.gave
		return l, nil
	}
	if l.outcome, err = w.counted(c); err != nil {
		r.gave = "can't: " + reason(err)
	} else if l.stopped {
		r.gave = fmt.Sprintf("stopped after %.0f s", l.seconds)
	}
	l.instead = r.gave
	return l, w.ctx.Err()
}

var (
	tooLong  = regexp.MustCompile(`(?i)(Too long: [^\n]{0,80}|[^:\n]*too large[^\n]{0,80})`)
	lastLine = regexp.MustCompile(`[^\n]{0,160}$`)
)

// reason returns the part of an error that fits into a table.
func reason(err error) string {
	if text := tooLong.FindString(err.Error()); text != "" {
		return fmt.Sprintf("the release does not fit: %s", text)
	}
	return lastLine.FindString(err.Error())
}
