package runtime

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/instance"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/queue"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/status"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
)

// readinessQueue is the queue for readiness programs. They have their own queue so that
// they don't delay hooks.
const readinessQueue = "ready"

// reportReadinessUnknown reports, before the first run after a load, that the readiness of the instance is
// still unknown.
func (r *Runtime) reportReadinessUnknown(a *app, loaded *instance.Instance) {
	known, _ := r.Store.Get(a.name)
	if len(loaded.Hooks().Ready) > 0 && known.Get(status.IsReady).Reason == "" && !known.Is(status.IsReady) {
		r.Store.Set(a.name, status.Unknown(status.IsReady, status.ReasonNotAsked, "the readiness hooks have not run yet"))
	}
}

// askReady runs all readiness programs now, without waiting for their schedules.
func (r *Runtime) askReady(a *app, loaded *instance.Instance) {
	for _, h := range loaded.Hooks().Ready {
		if len(h.Config.Schedules) > 0 {
			r.addReadiness(a, loaded, hook.Pending{
				Hook:     h,
				Triggers: []hook.Trigger{hook.Scheduled(h.Config.Schedules[0].Name)},
			})
		}
	}
}

// addReadiness queues a readiness program. "Not ready" is a valid answer, not a failure. So
// the program runs again on its schedule, not with the delays of a retry.
func (r *Runtime) addReadiness(a *app, loaded *instance.Instance, call hook.Pending) {
	t := queue.Task{
		Name:    call.Hook.ID + ":Run",
		Payload: call,
		Merge:   merge,
		Do: func(ctx context.Context, payload any) error {
			p, ok := payload.(hook.Pending)
			if !ok {
				return errors.New("the task is not a hook run")
			}
			monitor := r.view(a).monitor
			if monitor == nil {
				return nil // the hooks have been stopped
			}
			changed, err := r.runHook(ctx, a, loaded, monitor, p)
			if ctx.Err() != nil {
				return context.Cause(ctx)
			}
			r.storeReadiness(a, loaded, p.Hook.ID, err)
			if changed && err == nil {
				r.reportNewValues(a, p.Hook.ID)
			}
			return nil
		},
	}
	r.queues.Add(a.name+"/"+readinessQueue, t)
}

// storeReadiness stores the answer of a readiness program, unless another package has been loaded
// since.
func (r *Runtime) storeReadiness(a *app, loaded *instance.Instance, id string, err error) {
	text := ""
	if err != nil {
		text = r.withoutSecrets(a, err).Error()
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if a.loaded != loaded {
		return
	}
	if a.answers == nil {
		a.answers = map[string]string{}
	}
	a.answers[id] = text
	if c, ok := deriveReadiness(loaded.Hooks().Ready, a.answers); ok {
		r.Store.Set(a.name, c)
	}
}

// deriveReadiness derives the condition IsReady from the answers. ok is false if no program has reported
// "not ready" and some haven't answered yet.
func deriveReadiness(asked []*hook.Hook, answers map[string]string) (c status.Condition, ok bool) {
	var no []string
	for _, id := range slices.Sorted(maps.Keys(answers)) {
		if answers[id] != "" {
			no = append(no, answers[id])
		}
	}
	switch {
	case len(no) > 0:
		return status.False(status.IsReady, status.ReasonReadinessProbeFailed, strings.Join(no, "\n")), true
	case len(answers) < len(asked):
		return status.Condition{}, false
	}
	return status.True(status.IsReady), true
}
