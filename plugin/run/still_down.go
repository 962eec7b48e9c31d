package run

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/apply"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// warnAboutUnready names the workloads that weren't ready before the run, and still aren't. Those that have failed
// the run are in its error.
func (w *writer) warnAboutUnready(ctx context.Context, c *comparison, outcome apply.Result) {
	candidates := listUnreadyWorkloads(c.Plan, outcome)
	var entries []state.Entry
	for _, o := range candidates {
		entries = append(entries, state.Entry{Key: o.Key})
	}
	scrub := c.Plan.NewReasonScrubber()
	live, err := c.conn.readLive(ctx, entries)
	for _, o := range candidates {
		now := live[o.Ref].Body
		if err != nil || live[o.Ref].Err != nil { // the plan has the last known state
			now = o.Live
		}
		if now == nil {
			continue
		}
		verdict := o.Readiness(now, c.Plan.Rules)
		if verdict.State != readiness.Ready && !verdict.IsPaused {
			w.result.Findings.Add(plan.Warning(plan.TypeReadiness, "still not ready: %s",
				plan.Unready{Ref: o.Ref, Reason: scrub(o, verdict.Describe())}).About(o.Ref))
		}
	}
}

func listUnreadyWorkloads(p *plan.Plan, outcome apply.Result) []*plan.Object {
	isJudged := map[object.Ref]bool{}
	for _, o := range outcome.Objects {
		isJudged[o.Ref] = o.Ready || o.Outcome == apply.OutcomeFailed
	}
	return slices.DeleteFunc(slices.Concat(p.Objects, p.Omitted), func(o *plan.Object) bool {
		isLasting := kinds.IsWorkload(o.Ref) && !kinds.FindWorkload(o.Ref.GroupKind()).Ends
		return !isLasting || o.IsRemovedFromFiles() || isJudged[o.Ref] || o.HasOnlyMetadata() || p.WasReady(o)
	})
}
