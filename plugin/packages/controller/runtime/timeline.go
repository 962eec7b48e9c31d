package runtime

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/instance"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/queue"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/recording"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// maxListed limits the values and objects in the timeline of one run.
const maxListed = 30

// addToTimeline adds a line to the timeline that "packages follow" prints.
func (r *Runtime) addToTimeline(a *app, format string, args ...any) {
	r.Lines.Note(a.name, r.Clock.Now(), fmt.Sprintf(format, args...))
}

// runObserved runs a hook, shows its progress in the timeline and in the queue, and records it.
func (r *Runtime) runObserved(
	ctx context.Context, a *app, run hookRun, reservation *instance.Reservation, c *clusterForHook,
) (instance.HookResult, error) {
	loaded := run.loaded
	call := run.Pending
	id := call.Hook.ID
	quiet := call.Hook.TellsReadiness()
	early := false
	doing := report.Activity{
		What:  fmt.Sprintf("hook %s (%s)", id, hook.Doing(call.Triggers)),
		Hook:  id,
		Since: r.Clock.Now(),
	}
	limit := loaded.TimeLimit()
	if limit > 0 {
		doing.Until = doing.Since.Add(limit)
	}
	defer queue.SetActivity(ctx, doing)()
	if !quiet { // readiness hooks run every few seconds
		r.addToTimeline(a, "%s starts%s", doing.What, describeEvents(call))
	}
	ran, err := reservation.Run(ctx, c, func(l hook.Line) {
		r.Lines.Note(a.name, l.Time, debug.HookOutput, "hook", id, "stream", l.Stream, "line", l.Text)
		doing.LastLine = fmt.Sprintf("%.200s", l.Text)
		early = early || l.Early
		queue.SetActivity(ctx, doing)
	})
	if early {
		r.Lines.Scrub(a.name, doing.Since, ran.Result.Masker.Scrubber(ran.Result.Secrets...))
	}
	r.reportHookActs(ctx, a, recording.DescribeWrites(ran.Result, c.writes, r.ShowsSecrets))
	r.reportHookActs(ctx, a, ran.ValueActs)
	if err != nil && ctx.Err() != nil {
		r.addToTimeline(a, "hook %s was stopped: %v", id, context.Cause(ctx))
		return ran, err
	}
	ran.Record.Began = doing.Since.UTC().Truncate(time.Second)
	ran.Record.Version = loaded.Definition().Version
	number, recordErr := r.recorded.Add(a.name, ran.Record)
	if recordErr != nil {
		r.Log.Warn("can't record a hook run", "application", a.name, "hook", id, "error", recordErr.Error())
	}
	ran.Record.Number = number
	failure := ran.Record.Result.Failure()
	if failure != "" && !quiet {
		r.addToTimeline(a, "hook %s failed after %s (run %d): %s", id, ran.Record.Took, number, failure)
	} else if !quiet {
		r.addToTimeline(a, "hook %s finished after %s (run %d)", id, ran.Record.Took, number)
	}
	return ran, err
}

// describeEvents names the changes of objects that trigger a run.
func describeEvents(call hook.Pending) string {
	var all []string
	for _, t := range call.Triggers {
		if t.Change != nil {
			all = append(all, fmt.Sprintf("%s %s", t.Change.Event, t.Change.Entry.Ref))
		}
	}
	return joinFirst(": ", all)
}

// newStartReporter returns the function that shows the start of an apply.
func (r *Runtime) newStartReporter(ctx context.Context, acts *applyReporter) func(int, time.Time, *plan.Review) {
	return func(revision int, deadline time.Time, p *plan.Review) {
		queue.SetActivity(ctx, report.Activity{
			What:  fmt.Sprintf("the apply of revision %d", revision),
			Since: r.Clock.Now(),
			Until: deadline,
		})
		acts.begin(ctx, revision, p)
	}
}

// describeAwaited names the objects that an apply waits for, or returns "".
func describeAwaited(t api.Tracking) string {
	var all []string
	for _, o := range t.Report.Operations {
		if o.Status == api.OperationProgressing && o.Category == api.CategoryTrack {
			all = append(all, o.Kind+" "+o.Namespace+"/"+o.Name)
		}
	}
	return joinFirst("the apply is waiting for ", all)
}

// joinFirst joins the first few texts after a prefix. It returns "" for no texts.
func joinFirst(prefix string, texts []string) string {
	if len(texts) == 0 {
		return ""
	}
	return prefix + strings.Join(shortenList(texts, 5), ", ")
}

func shortenList(texts []string, maxItems int) []string {
	if len(texts) <= maxItems {
		return texts
	}
	return append(slices.Clone(texts[:maxItems]), fmt.Sprintf("%d more", len(texts)-maxItems))
}
