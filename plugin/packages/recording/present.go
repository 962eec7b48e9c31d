package recording

import (
	"context"
	"fmt"
	"math"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/binding"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/snapshot"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// Present is the state of an application now, with its secrets.
type Present struct {
	Instance  *report.Instance
	Snapshots report.Snapshots
}

// findSnapshots returns the snapshots of a hook, also if they have Deckhouse's name for it.
func (p Present) findSnapshots(id string) map[string]report.Snapshot {
	for name, bindings := range p.Snapshots {
		if name == id || hook.TranslateDeckhouseID(name) == id {
			return bindings
		}
	}
	return nil
}

// readValues returns the settings and values, with numbers of the types that they have in a controller.
func (p Present) readValues() (settings, values map[string]any, err error) {
	all, err := decodeAgain(map[string]any{"settings": p.Instance.Status.Settings, "values": p.Instance.Values})
	settings, _ = all["settings"].(map[string]any)
	values, _ = all["values"].(map[string]any)
	return settings, values, err
}

func decodeAgain(value any) (map[string]any, error) {
	return object.DecodeJSON([]byte(report.ValueText(value)))
}

// ComposeRun returns a run without a result, whose input is the present state of an application in
// Deckhouse. Packages for Deckhouse mark no secrets, so all strings in settings and values become stand-ins.
func (r Replayer) ComposeRun(ctx context.Context, h *hook.Hook, p Present) (report.RecordedRun, error) {
	settings, values, err := p.readValues()
	if err != nil {
		return report.RecordedRun{}, err
	}
	q := hook.Request{
		Hook:     h,
		Triggers: chooseTrigger(h),
		Source:   presentSource{hook: h, bindings: p.findSnapshots(h.ID)},
		Settings: settings,
		Values:   values,
		Secrets:  func(of map[string]any) []any { return append(r.Schemas.Secrets(of), mask.FindNamed(of)) },
	}
	read, err := r.Runner.ReadInput(ctx, q)
	if err != nil {
		return report.RecordedRun{}, err
	}
	login := mask.AsSecret(p.Instance.Repository.Password, p.Instance.Repository.DockerConfig)
	hideValues := func(of map[string]any) map[string]any { return mask.Texts(r.Schemas.Mask(of)) }
	run := Run{Request: q, Result: read}
	return report.RecordedRun{
		Hook:      h.ID,
		Binding:   hook.Doing(q.Triggers),
		Version:   p.Instance.Definition.Version,
		Input:     run.input(newMasker(read).With(login), hideValues, math.MaxInt),
		IsPresent: true,
	}, nil
}

// chooseTrigger returns the first binding of a hook. It avoids onStartup, which gets no snapshots.
func chooseTrigger(h *hook.Hook) []hook.Trigger {
	all := h.Triggers()
	at := slices.IndexFunc(all, func(t hook.Trigger) bool { return t.Binding != binding.OnStartup })
	if at < 0 {
		return all
	}
	return all[at : at+1]
}

// presentSource has the snapshots of one hook.
type presentSource struct {
	hook     *hook.Hook
	bindings map[string]report.Snapshot
}

// Snapshot implements hook.Source.
func (s presentSource) Snapshot(_ context.Context, _, name string) (snapshot.Snapshot, error) {
	reported, isReported := s.bindings[name]
	if !isReported {
		return nil, fmt.Errorf("the cluster has no snapshot %q: the watch hasn't started, or the running version lacks it", name)
	}
	var taken snapshot.Snapshot
	for _, e := range reported.Snapshot {
		fields, err := decodeAgain(e)
		if err != nil {
			return nil, fmt.Errorf("snapshot %q: %w", name, err)
		}
		body, _ := fields["object"].(map[string]any)
		taken = append(taken, snapshot.Entry{
			Ref:      object.RefOf(body),
			Object:   body,
			Result:   fields["filterResult"],
			Filtered: s.hook.Config.FindKubernetes(name).Filter != nil,
		})
	}
	return taken, nil
}
