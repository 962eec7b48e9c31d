package debug

import (
	"encoding/json"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	planreport "github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/queue"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/live"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// masking hides the secrets of one application in the parts of an answer.
type masking struct {
	masker mask.Masker
	// schemas masks settings and values. It may be nil.
	schemas func(values map[string]any) map[string]any
}

func newMask(show bool, hide Hide) masking {
	m := hide.Masker
	m.Show = show
	return masking{masker: m.With(hide.Secrets...), schemas: hide.Values}
}

// maskFor returns the mask of an application. show turns off masking.
func maskFor(p Provider, name string, show bool) masking {
	if show {
		return newMask(true, Hide{})
	}
	return newMask(false, p.Hide(name))
}

// withSecrets adds secrets to the mask.
func (m masking) withSecrets(secrets ...map[string]any) masking {
	m.masker = m.masker.With(secrets...)
	return m
}

// withNamedSecrets adds the values with secret names among settings that the application doesn't have yet.
// The names and images in p stay visible. p may be nil.
func (m masking) withNamedSecrets(application string, settings map[string]any, p *plan.Review) masking {
	tracker := mask.NewTracker(application)
	tracker.NoteValues(settings)
	if p != nil {
		var bodies []map[string]any
		for _, o := range p.Objects {
			bodies = append(bodies, o.Live, o.Desired.Body)
		}
		tracker.NoteNames(bodies)
	}
	m.masker = tracker.AddTo(m.masker)
	return m
}

func (m masking) maskText(s string) string { return m.masker.Scrub(s) }

func (m masking) maskTexts(texts []string) []string {
	masked := slices.Clone(texts)
	for i, text := range texts {
		masked[i] = m.maskText(text)
	}
	return masked
}

func (m masking) maskBody(b map[string]any) map[string]any { return mask.ScrubValue(m.masker, b) }

func (m masking) maskValues(v map[string]any) map[string]any {
	if !m.masker.Show && m.schemas != nil && v != nil {
		v = m.schemas(v)
	}
	return m.maskBody(v)
}

func (m masking) maskInstance(i report.Instance) report.Instance {
	i.Values = m.maskValues(i.Values)
	i.Status.Settings = m.maskValues(i.Status.Settings)
	conditions := make([]report.Condition, len(i.Status.Conditions))
	for n, c := range i.Status.Conditions {
		c.Message = m.maskText(c.Message)
		conditions[n] = c
	}
	i.Status.Conditions = conditions
	i.Warnings = m.maskTexts(i.Warnings)
	origins := i.Origins
	if origins != nil {
		i.Origins = map[string]string{}
		for path, from := range origins {
			i.Origins[m.maskText(path)] = from
		}
	}
	i.HookStates = slices.Clone(i.HookStates)
	for n, state := range i.HookStates {
		i.HookStates[n].Error = m.maskText(state.Error)
		i.HookStates[n].Panic = m.maskText(state.Panic)
	}
	if i.LastRuns != nil {
		runs := make(map[string]report.LastRun, len(i.LastRuns))
		for hook, run := range i.LastRuns {
			run.Error = m.maskText(run.Error)
			runs[hook] = run
		}
		i.LastRuns = runs
	}
	if !m.masker.Show {
		for _, field := range []*string{&i.Repository.DockerConfig, &i.Repository.Login, &i.Repository.Password} {
			if *field != "" {
				*field = mask.Value
			}
		}
	}
	return i
}

// report returns the masked report of a plan. With full, the report contains complete
// objects.
func (m masking) report(p *plan.Review, full bool) (any, error) {
	if p.OrderErr != nil {
		p.Findings.Add(plan.Caution(plan.TypeOrder, "these changes can't be applied: %v", p.OrderErr))
	}
	if m.masker.Show {
		return newReport(p, m.masker, full), nil
	}
	data, err := json.Marshal(newReport(p, m.masker, full))
	if err != nil {
		return nil, fmt.Errorf("encode the plan: %w", err)
	}
	body, err := object.DecodeJSON(data)
	return m.maskBody(body), err // errors and notes may quote secrets
}

// MaskPlan returns the report of an application's plan, with the masking of "packages diff".
func MaskPlan(p *plan.Review, hide Hide) (*planreport.Plan, error) {
	masked, err := newMask(hide.Masker.Show, hide).report(p, false)
	if err != nil {
		return nil, err
	}
	r, err := decodeAnswer[planreport.Plan](json.Marshal(masked))
	if err != nil {
		return nil, err
	}
	r.Restore()
	for i, effect := range p.Findings.Effects() { // JSON lacks these fields
		r.Effects[i].IsPlainRestart = effect.IsPlainRestart
		r.Effects[i].IsRecreate = effect.IsRecreate
		r.Effects[i].RestartedPods = effect.RestartedPods
	}
	return r, nil
}

func newReport(p *plan.Review, m mask.Masker, full bool) *planreport.Plan {
	if full {
		return planreport.NewFull(p, m)
	}
	return planreport.New(p, m)
}

func (m masking) maskObjects(all []object.Object) []object.Object {
	shown := make([]object.Object, len(all))
	for i, o := range all {
		shown[i] = object.Object{Body: mask.PreventApply(o.Body, m.masker.WithoutRandomTexts().Object(o.Body)), Origin: o.Origin}
	}
	return shown
}

func (m masking) maskSnapshots(all map[string]map[string]live.State) map[string]map[string]live.State {
	shown := make(map[string]map[string]live.State, len(all))
	for hook, bindings := range all {
		if bindings == nil {
			shown[hook] = nil
			continue
		}
		shown[hook] = make(map[string]live.State, len(bindings))
		for name, s := range bindings {
			shown[hook][name] = m.maskSnapshot(s)
		}
	}
	return shown
}

func (m masking) maskSnapshot(s live.State) live.State {
	s.Error = m.maskText(s.Error)
	s.Selection = m.maskText(s.Selection)
	s.SnapshotDetails = m.maskSnapshotDetails(s.SnapshotDetails)
	entries := make([]live.Shown, len(s.Snapshot))
	for i, e := range s.Snapshot {
		if e.Object != nil {
			e.Object = m.masker.Object(e.Object)
		}
		if mask.IsSecretKind(s.Kind) && !m.masker.Show { // the result no longer shows which parts are secret
			e.FilterResult = mask.Scalars(e.FilterResult)
		}
		e.FilterResult = m.filterResult(e.FilterResult)
		entries[i] = e
	}
	s.Snapshot = entries
	return s
}

func (m masking) maskSnapshotDetails(d report.SnapshotDetails) report.SnapshotDetails {
	d.Filter = m.maskText(d.Filter)
	d.NullResults = m.maskTexts(d.NullResults)
	if d.Excluded == nil {
		return d
	}
	excluded := *d.Excluded
	excluded.Error = m.maskText(excluded.Error)
	excluded.Objects = slices.Clone(excluded.Objects)
	for i, o := range excluded.Objects {
		excluded.Objects[i] = report.ExcludedObject{Object: m.maskText(o.Object), Selectors: m.maskTexts(o.Selectors)}
	}
	d.Excluded = &excluded
	return d
}

// filterResult masks the result of a hook's filter. A filter may turn values into keys.
func (m masking) filterResult(value any) any {
	switch v := value.(type) {
	case map[string]any:
		copied := make(map[string]any, len(v))
		for key, inner := range v {
			copied[m.maskText(key)] = m.filterResult(inner)
		}
		return copied
	case []any:
		copied := make([]any, len(v))
		for i, inner := range v {
			copied[i] = m.filterResult(inner)
		}
		return copied
	}
	return mask.ScrubValue(m.masker, value)
}

func (m masking) maskQueue(d queue.QueueDump) queue.QueueDump {
	tasks := make([]queue.TaskDump, len(d.Tasks))
	for i, t := range d.Tasks {
		t.Error = m.maskText(t.Error)
		tasks[i] = t
	}
	d.Tasks = tasks
	return d
}
