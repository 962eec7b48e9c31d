package cause

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/owned"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// addOwned replaces the cause of an object by that of its most telling dependent, if there is one.
func (f Finder) addOwned(ctx context.Context, own Cause, live *unstructured.Unstructured) Cause {
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	found := f.Owned.FindCause(limited, f.Pods, live)
	if len(found.Troubles) == 0 {
		if found.Err != nil {
			line := "not checked: the objects that it owns: " + f.Logs.Scrub(found.Err.Error())
			own.Details = append(own.Details, line)
			own.Summary = append(own.Summary, line)
		}
		return own
	}
	t := found.Troubles[0]
	c := f.nameOwned(t, f.findOwn(ctx, t.Live, listKnownTexts(t)))
	c.Details = slices.Concat(own.Details, c.Details)
	c.Observations = slices.Concat(own.Observations, c.Observations)
	return c
}

// ExplainOwned returns the cause of an owned object. The cause is always known, and its Headline names an object.
func (f Finder) ExplainOwned(ctx context.Context, t owned.Trouble) Cause {
	return f.nameOwned(t, f.Find(ctx, t.Live, listKnownTexts(t)))
}

// listKnownTexts returns the reason of an owned object, and the conditions that wouldn't add to it.
func listKnownTexts(t owned.Trouble) string {
	texts := []string{t.Reason}
	for _, c := range readiness.Conditions(t.Live.Object) {
		if c.Status == "True" || t.Pod.Reason != "" {
			texts = append(texts, c.Text())
		}
	}
	return strings.Join(texts, "\n")
}

// nameOwned completes the cause of an owned object for a reader who only knows its owner.
func (f Finder) nameOwned(t owned.Trouble, c Cause) Cause {
	c.isFailure = c.isFailure || t.IsFailure
	isPod := t.Live.GroupVersionKind().GroupKind() == kinds.Pod
	if c.IsKnown() && !isPod && c.Root.Text == "" {
		return c
	}
	earlier := c.Headline
	c.Headline = t.Name() + ": " + cmp.Or(earlier, f.Logs.Scrub(t.Reason))
	lead := func(lines []string) []string {
		return slices.Concat([]string{c.Headline}, slice.Reject(lines, func(line string) bool { return line == earlier }))
	}
	c.Brief = lead(c.Brief)
	c.Details = lead(c.Details)
	switch {
	case earlier == "": // its other conditions are only details
		c.Summary = slices.Clone(c.Brief)
	case !isPod: // the summary of a Pod has its name
		c.Summary = lead(c.Summary)
	}
	return c
}

// DescribeOwned returns the trouble of an owned object as one masked line. It reads no log.
func (f Finder) DescribeOwned(ctx context.Context, owner *unstructured.Unstructured, t owned.Trouble) string {
	if t.Pod.Reason != "" {
		return f.Describe(ctx, owner, t.Pod)
	}
	return t.Name() + ": " + f.Logs.Scrub(t.Reason)
}
