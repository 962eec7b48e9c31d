package packages

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/recording"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// findPresentRun returns a run of Deckhouse without its input, for the optional argument HOOK.
func (o *replayOptions) findPresentRun(ctx context.Context, env *cli.Env, args []string) (report.RecordedRun, error) {
	instance, err := o.client.Instance(ctx, o.name)
	if err != nil {
		return report.RecordedRun{}, explainNotLoaded(ctx, env, o.name, err)
	}
	hooks := instance.Hooks
	switch {
	case len(hooks) == 0:
		return report.RecordedRun{}, fmt.Errorf(`no hook of %s is loaded: Deckhouse skips a program that fails for "hook list"`, o.name)
	case len(args) > 0:
		hooks = slice.Filter(hooks, func(id string) bool { return id == args[0] || hook.TranslateDeckhouseID(id) == args[0] })
	case len(hooks) > 1:
		queues, err := o.client.Queues(ctx, o.name)
		if err != nil {
			return report.RecordedRun{}, err
		}
		hooks = slice.Filter(hooks, func(id string) bool { return hasFailedTask(queues, id) })
	}
	if len(hooks) != 1 {
		return report.RecordedRun{}, fmt.Errorf("name one of these hooks after %s, since Deckhouse records no runs: %s",
			o.name, wording.ListOrNone(instance.Hooks))
	}
	return report.RecordedRun{Hook: hook.TranslateDeckhouseID(hooks[0]), IsPresent: true}, nil
}

// hasFailedTask reports whether a failed task has a hook in its name or its error.
func hasFailedTask(queues *report.Queues, id string) bool {
	mention := regexp.MustCompile(regexp.QuoteMeta(id) + `\b`)
	isFailure := func(t report.Task) bool { return t.Error != "" && mention.MatchString(t.Name+" "+t.Error) }
	for _, queue := range queues.Queues {
		if slices.ContainsFunc(queue.Tasks, isFailure) {
			return true
		}
	}
	return false
}

// readPresent returns the unmasked state for a hook. The errors of such queries are unmasked too, so
// the user gets the error of a masked query instead.
func (o *replayOptions) readPresent(ctx context.Context, h *hook.Hook) (recording.Present, error) {
	unmasked := o.client
	unmasked.Masker.Show = true
	present, err := queryPresent(ctx, unmasked, o.name, h)
	if err == nil || o.ask.secrets {
		return present, err
	}
	if _, err := queryPresent(ctx, o.client, o.name, h); err != nil {
		return recording.Present{}, err
	}
	return recording.Present{}, errors.New("a query of the controller failed: try again, or use --show-secrets to see its error")
}

func queryPresent(ctx context.Context, client debug.Client, name string, h *hook.Hook) (recording.Present, error) {
	instance, err := client.Instance(ctx, name)
	if err != nil {
		return recording.Present{}, err
	}
	if len(h.Config.Kubernetes) == 0 { // an older Deckhouse has no command for snapshots
		return recording.Present{Instance: instance}, nil
	}
	snapshots, err := client.Snapshots(ctx, name)
	if err != nil {
		return recording.Present{}, err
	}
	return recording.Present{Instance: instance, Snapshots: *snapshots}, nil
}
