package cause

import (
	"context"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
)

// Judge returns the troubles of a workload's Pods. It reads the events of the most telling Pod, since
// a probe or a volume leaves no trace in a status.
func (f Finder) Judge(ctx context.Context, live *unstructured.Unstructured, all []readiness.Pod) []readiness.Trouble {
	troubles := readiness.JudgePods(live, all)
	if len(troubles) > 0 {
		pod := troubles[0].Pod
		pod.Events, _ = f.Pods.ListEvents(ctx, pod.Unstructured) // ExplainPod reports the error
		copy(troubles, readiness.JudgePods(live, []readiness.Pod{pod}))
	}
	return troubles
}

// Describe returns a trouble as one masked line. It starts with the name of a workload's Pod.
func (f Finder) Describe(ctx context.Context, live *unstructured.Unstructured, t readiness.Trouble) string {
	return namePod(live, t) + f.describeTrouble(t, f.readOutput(ctx, t))
}

// namePod returns the start of a line about the Pod of a workload. It is empty for a bare Pod.
func namePod(live *unstructured.Unstructured, t readiness.Trouble) string {
	if t.Pod.GetUID() == live.GetUID() {
		return ""
	}
	return "Pod " + t.Pod.GetName() + ": "
}

func (f Finder) describeTrouble(t readiness.Trouble, output excerpt) string {
	if output.quote == "" {
		return f.Logs.Scrub(t.Reason)
	}
	return f.Logs.Scrub(t.Reason) + ": " + output.quote
}

// ExplainPod reads the log and the warnings of a Pod in trouble. live is its workload, or the Pod itself.
func (f Finder) ExplainPod(ctx context.Context, live *unstructured.Unstructured, t readiness.Trouble) Cause {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	unlockErr := f.Logs.Unlock(ctx, f.Pods, t.Pod.Unstructured)
	log, remarks := f.readLog(ctx, t, unlockErr)
	warnings := f.listWarnings(ctx, t.Pod.Unstructured, t.Reason+": "+t.Output, unlockErr == nil)
	f.scrub(warnings, remarks)
	output := f.readOutput(ctx, t)
	isCopyOfLog := t.OutputIsLog && log.quote != "" && output.lastLine == log.lastLine
	if isCopyOfLog { // the kubelet has only copied the end, which may lack the error
		output = log
	}
	trouble := f.describeTrouble(t, output)
	c := Cause{Trouble: t, Headline: namePod(live, t) + trouble, Observations: warnings, Log: remarks, subject: live}
	c.Summary = summarizePod(t, trouble, slices.Concat(warnings, remarks), log)
	prefix := "log " + t.Pod.GetName() + "/" + t.Container + ": "
	for _, line := range log.lines {
		c.Log = append(c.Log, prefix+line)
	}
	if !strings.HasSuffix(readiness.Of(live).Reason, c.Headline) { // the verdict on a bare Pod may have it
		c.Brief = []string{c.Headline}
	}
	c.Details = slices.Concat(c.Brief, warnings, c.Log)
	c.Brief = append(c.Brief, remarks...)
	if log.quote != "" {
		c.LogQuote = prefix + log.quote
		c.Brief = append(c.Brief, c.LogQuote)
	}
	return c
}

// DescribePod returns the trouble of a Pod as one masked line. For a ready Pod, that is its last restart.
func (f Finder) DescribePod(ctx context.Context, live *unstructured.Unstructured) string {
	pod := readiness.Pod{Unstructured: live}
	pod.Events, _ = f.Pods.ListEvents(ctx, live) // the status has most reasons
	trouble, _ := readiness.JudgePast(pod)
	troubles := readiness.JudgePods(live, []readiness.Pod{pod})
	if len(troubles) > 0 && readiness.Of(live).State != readiness.Ready {
		trouble = troubles[0]
	}
	return f.describeTrouble(trouble, f.readOutput(ctx, trouble))
}

// ExplainPast is ExplainPod for the last restart or the eviction of a Pod, see readiness.JudgePast.
func (f Finder) ExplainPast(ctx context.Context, live, pod *unstructured.Unstructured) Cause {
	events, _ := f.Pods.ListEvents(ctx, pod) // ExplainPod reports the error
	trouble, _ := readiness.JudgePast(readiness.Pod{Unstructured: pod, Events: events})
	return f.ExplainPod(ctx, live, trouble)
}

// addStuckPod names a Pod that neither a fix nor a rollback reaches.
func (c *Cause) addStuckPod(live *unstructured.Unstructured) {
	if c.Trouble.NeedsDeletion {
		text := "the " + live.GetKind() + " doesn't replace a broken Pod that has an earlier template: delete Pod " + c.Trouble.Pod.GetName()
		c.Brief = append(c.Brief, text)
		c.Details = append(c.Details, text)
		c.Summary = append([]string{text}, c.Summary...)
	}
}
