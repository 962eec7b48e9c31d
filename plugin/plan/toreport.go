package plan

import (
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
)

// Report returns the masked form of the plan. All output of a plan must use this form. The mask
// rules of kapp's configuration are added for each object that they match.
func (p *Plan) Report(masker mask.Masker) *Report {
	return p.report(p.reporting(masker))
}

// FullReport is like Report, but compares the complete live object with the dry-run result, if
// there is one.
func (p *Plan) FullReport(masker mask.Masker) *Report {
	how := p.reporting(masker)
	how.full = true
	return p.report(how)
}

// reporting adds the secrets of the run to a masker.
func (p *Plan) reporting(masker mask.Masker) reporting {
	masker.Secrets = masker.Secrets.With(p.secrets)
	return reporting{masker: masker, rules: p.rules}
}

// reporting holds the settings for masking objects.
type reporting struct {
	masker mask.Masker
	rules  *rules.Config
	// full is set by FullReport.
	full bool
}

// maskFor adds the configured rules that match the object to the masker.
func (r reporting) maskFor(o *Object) mask.Masker {
	out := r.masker
	out.Rules = slices.Concat(r.masker.Rules, rules.MaskRulesFor(r.rules, o.Desired.Body, o.Live, o.before), o.recordRules())
	return out
}

func (p *Plan) report(how reporting) *Report {
	r := &Report{
		APIVersion: APIVersion, Kind: ReportKind,
		Context: p.Context.Context, Server: p.Context.Server,
		Objects: []ObjectReport{}, Leftover: p.Leftover, Warnings: p.Warnings, Notes: p.Notes,
	}
	for _, o := range p.Objects {
		r.Objects = append(r.Objects, how.object(o))
	}
	for _, m := range p.Manifests {
		if m.Repair != "" {
			r.RecordOnly = append(r.RecordOnly, RecordOnly{Manifest: m.Name, Reason: m.Repair})
		}
	}
	r.Summary = summarise(r)
	r.Summary.Omitted = p.OmittedChanges()
	return r
}

func (r reporting) object(o *Object) ObjectReport {
	masker := r.maskFor(o)
	out := ObjectReport{
		Manifest: o.Manifest, Kind: o.Ref.Kind, Namespace: o.Ref.Namespace, Name: o.Ref.Name,
		APIVersion: apiVersion(o.Key.Group, o.Key.Version), Op: o.Op, Created: o.Created,
		Missing: o.Missing, Unverified: o.Unverified, Reason: o.Reason, Notes: o.Notes,
	}
	labelled := o.Live
	if o.Desired.Body != nil {
		out.Origin, labelled = o.Desired.Origin.String(), o.Desired.Body
	}
	out.names, out.allLabels, out.Labels = o.Mapping.Names, labelsOf(labelled), visibleLabels(labelled, masker)
	if o.Err != nil {
		out.Reason, out.failure = o.Err.Error(), o.failure()
		out.ScopeUnknown = o.Ref.Namespace == "" && Unserved(o.Err)
	}
	out.OpStrategy, out.WaitTo = o.strategy(), o.waitTo(r.rules)
	out.State, out.Info = r.state(o)
	before, after := o.before, o.after
	if r.full && o.result != nil {
		before, after = o.live, o.result
	}
	out.Before, out.After = masker.Pair(before, after)
	out.Differences = maskDifferences(o.Differences, out.Before, out.After, masker, o)
	out.Hidden = maskDifferences(o.Hidden, nil, nil, masker, o)
	return out
}

func labelsOf(body map[string]any) map[string]string {
	all, _, _ := unstructured.NestedStringMap(body, "metadata", "labels")
	return all
}

// visibleLabels returns the labels of an object that aren't masked.
func visibleLabels(body map[string]any, masker mask.Masker) map[string]string {
	all := labelsOf(body)
	if len(all) == 0 || !masker.Hides(body) {
		return all
	}
	masked := labelsOf(masker.One(body))
	maps.DeleteFunc(all, func(key, value string) bool { return masked[key] != value })
	return all
}

func (o *Object) strategy() string {
	if o.Op == OpUpdate && len(o.Overridden) > 0 {
		return "force conflicts"
	}
	return strategyWords(o.Strategy, o.Op)
}

func (o *Object) waitTo(rules *rules.Config) string {
	switch o.Op {
	case OpCreate, OpUpdate, OpReplace, OpAdopt, OpExists:
		if o.Strategy.NoWait {
			return ""
		}
		return "reconcile"
	case OpDelete:
		return "delete"
	case OpNone:
		if o.keepsWaiting(rules) {
			return "reconcile"
		}
		return ""
	default:
		return ""
	}
}

// keepsWaiting reports whether the run waits for an unchanged object because the run that wrote it
// ended before it was ready.
func (o *Object) keepsWaiting(rules *rules.Config) bool {
	if !o.Awaited || o.Op != OpNone || o.UID == "" || o.Strategy.NoWait || o.Strategy.Noop {
		return false
	}
	state, _ := stateOf(o, o.Live, rules)
	return state != stateOK
}

// stateOf returns the readiness of a live object in kapp's terms.
func stateOf(o *Object, live map[string]any, by *rules.Config) (state, info string) {
	var wait []rules.WaitRule
	if by != nil {
		wait = by.WaitRules
	}
	switch verdict := readiness.Of(&unstructured.Unstructured{Object: live}, rules.ReadinessRules(o.Strategy, wait)...); verdict.State {
	case readiness.Ready:
		return stateOK, ""
	case readiness.Failed:
		return stateFail, verdict.Reason
	default:
		return stateOngoing, verdict.Reason
	}
}

// WasReady reports whether an object existed and was ready when the plan was made.
func (p *Plan) WasReady(o *Object) bool {
	if o.Live == nil {
		return false
	}
	state, _ := stateOf(o, o.Live, p.rules)
	return state == stateOK
}

// Values of the column Rs.
const (
	stateOK      = "ok"
	stateFail    = "fail"
	stateOngoing = "ongoing"
)

// Unready is an unchanged object that isn't ready.
type Unready struct {
	Ref object.Ref
	// Failed is set if waiting won't make the object ready.
	Failed bool
	// Awaited is set if the run that wrote the object ended while waiting for it.
	Awaited bool
	// Reason comes from the readiness check. It may be empty.
	Reason string
}

// String names the object and the reason.
func (u Unready) String() string {
	return strings.TrimSuffix(fmt.Sprintf("%s: %s", u.Ref, u.Reason), ": ")
}

// state returns the readiness of an object that changes, has failed or is still awaited.
func (r reporting) state(o *Object) (state, info string) {
	waits := o.keepsWaiting(r.rules)
	if o.UID == "" || o.Strategy.Noop || o.Op == OpNone && !waits && !reportsReadiness(o, r.rules) {
		return "", ""
	}
	state, info = stateOf(o, o.Live, r.rules)
	if deletion := readiness.Deletion(o.Live); deletion != "" && o.Leaves() {
		state, info = stateOngoing, deletion // the run won't recreate it
	}
	if o.Op == OpNone && state != stateFail && !waits {
		return "", ""
	}
	return state, o.scrubText(info)
}

// reportsReadiness reports whether an object has a status or a readiness rule. Most objects have
// neither, and skipping them saves time in large plans.
func reportsReadiness(o *Object, by *rules.Config) bool {
	if onlyMetadata(o.Live) {
		return false
	}
	return o.Live["status"] != nil || by != nil && readiness.IsRuled(&unstructured.Unstructured{Object: o.Live}, rules.ReadinessRules(o.Strategy, by.WaitRules)...)
}

// NotReady lists the unchanged objects that aren't ready. It skips objects with waiting turned off.
// It also skips objects that were read as metadata only, since they were ready when last seen or
// have no status.
func (p *Plan) NotReady() []Unready {
	var out []Unready
	for _, o := range p.Objects {
		if o.Op != OpNone || o.UID == "" || o.Strategy.NoWait || o.Strategy.Noop || onlyMetadata(o.Live) && !o.Awaited {
			continue
		}
		if state, info := stateOf(o, o.Live, p.rules); state != stateOK {
			out = append(out, Unready{Ref: o.Ref, Failed: state == stateFail, Awaited: o.Awaited, Reason: o.scrubText(info)})
		}
	}
	return out
}

func onlyMetadata(body map[string]any) bool {
	for key := range body {
		if key != "apiVersion" && key != "kind" && key != "metadata" {
			return false
		}
	}
	return true
}

// maskDifferences takes the values of a path from the masked bodies, so that masking happens
// in one place. It omits values that it can't find there.
func maskDifferences(list []Difference, before, after map[string]any, masker mask.Masker, o *Object) []Difference {
	if len(list) == 0 {
		return nil // the common case, which needs no masking
	}
	if before == nil && after == nil {
		before, after = masker.Pair(o.Live, o.Desired.Body)
	}
	out := make([]Difference, 0, len(list))
	for _, d := range list {
		live, want := fields.Lookup(before, d.at), fields.Lookup(after, d.at)
		d.Live, d.Desired = live.V, want.V
		out = append(out, d)
	}
	return out
}

func summarise(r *Report) Summary {
	var s Summary
	for _, o := range r.Objects {
		s.countOp(o.Op)
		switch o.WaitTo {
		case "reconcile":
			s.Reconcile++
		case "delete":
			s.WaitGone++
		default:
			s.WaitNoop++
		}
		s.Hidden += len(o.Hidden)
	}
	s.Leftover, s.RecordOnly = len(r.Leftover), len(r.RecordOnly)
	return s
}

func (s *Summary) countOp(op Op) {
	switch op {
	case OpCreate:
		s.Create++
	case OpUpdate:
		s.Update++
	case OpDelete:
		s.Delete++
	case OpAdopt:
		s.Adopt++
	case OpReplace:
		s.Replace++
	case OpRefuse:
		s.Refused++
	case OpBlocked:
		s.Blocked++
	case OpExists:
		s.Exists++
	case OpSkip:
		s.Skip++
	case OpError:
		s.Failed++
	default:
		s.Noop++
	}
}

// Failed reports the objects that could not be planned.
func (p *Plan) Failed() []error {
	var out []error
	for _, o := range p.Objects {
		if o.Err != nil {
			out = append(out, o.failure())
		}
	}
	return out
}

// failure is the reason why the object could not be planned, with its name.
func (o *Object) failure() error {
	var invalid *InvalidError
	if errors.As(o.Err, &invalid) || errors.As(o.Err, new(locatedError)) {
		return o.Err // its lines have the name
	}
	return fmt.Errorf("%s: %w", o.Ref, o.Err)
}

// Failed reports the objects that could not be planned.
func (r *Report) Failed() []error {
	var out []error
	for _, o := range r.Objects {
		if o.failure != nil {
			out = append(out, o.failure)
		}
	}
	return out
}
