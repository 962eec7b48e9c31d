package report

import (
	"fmt"
	"maps"
	"runtime"
	"slices"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// New returns the masked form of a plan. The mask rules of kapp's configuration are added for each
// object that they match.
func New(p *plan.Review, masker mask.Masker) *Plan {
	return newBuilder(p.Plan, masker).build(p)
}

// NewFull is like New, but compares the complete live object with the dry-run result, if there is
// one.
func NewFull(p *plan.Review, masker mask.Masker) *Plan {
	b := newBuilder(p.Plan, masker)
	b.full = true
	return b.build(p)
}

// builder holds the settings for masking objects.
type builder struct {
	masker      mask.Masker
	rules       *rules.Config
	scrubReason func(*plan.Object, string) string
	// full is set by NewFull.
	full bool
}

// newBuilder adds the secrets of the run to a masker. A live object may have a copy of an earlier value of a Secret.
func newBuilder(p *plan.Plan, masker mask.Masker) builder {
	var bodies []map[string]any
	for _, o := range slices.Concat(p.Objects, p.Omitted, p.Hooks) {
		bodies = append(bodies, o.Desired.Body)
		if o.Op != plan.OpNone {
			bodies = append(bodies, o.Live)
		}
	}
	masker = masker.WithSecrets(p.Masker.Secrets()).WithSecrets(mask.FindInManifest(bodies))
	return builder{masker: masker, rules: p.Rules, scrubReason: p.NewReasonScrubber()}
}

// maskerFor adds the rules of an object to the masker.
func (b builder) maskerFor(o *plan.Object) mask.Masker {
	return b.masker.WithRules(o.MaskRules(b.rules))
}

func (b builder) build(p *plan.Review) *Plan {
	r := &Plan{
		APIVersion: plan.APIVersion,
		Kind:       Kind,
		Context:    p.Context.Context,
		Server:     p.Context.Server,
		Objects:    b.objects(p.Objects),
		Leftover:   p.Leftover,
		Obstacles:  b.obstacles(p.Obstacles),
		Operation:  p.Operation,
	}
	if p.IsOfHelm {
		r.AddedRemedy = "kubectl edit"
		for i := range r.Objects {
			r.Objects[i].IsOfHelm = true
		}
	}
	findings := slices.Clone(p.Findings)
	for _, o := range p.Objects {
		if len(o.Added) > 0 {
			r.Added = append(r.Added, NewAdded(o, b.maskerFor(o))...)
		}
		if o.Op.Writes() && o.Desired.Generated != nil {
			findings.Add(plan.Note(plan.TypeComparison, "%s", describeGenerated(o)).In(o.Manifest))
		}
	}
	for _, o := range p.Hooks {
		r.Hooks = append(r.Hooks, b.object(o))
	}
	for _, m := range p.Manifests {
		if m.Repair.IsNeeded() {
			r.RecordOnly = append(r.RecordOnly, newRecordOnly(p.Plan, m))
		}
	}
	findings.Add(r.noteAdoptions(p.Objects)...)
	b.describeNewObjects(r, p.Plan)
	r.addNeighbourFacts(p.Plan)
	r.Summary = summarise(r)
	b.addFindings(r, findings)
	r.SetFailOn(p.FailOn)
	r.Summary.Omitted = p.OmittedChanges()
	return r
}

// objects masks on all cores, since each object is searched for secrets, even an unchanged one.
func (b builder) objects(planned []*plan.Object) []Object {
	out := make([]Object, len(planned))
	step := runtime.GOMAXPROCS(0)
	var workers sync.WaitGroup
	for first := range step {
		workers.Go(func() {
			for i := first; i < len(planned); i += step {
				out[i] = b.object(planned[i])
			}
		})
	}
	workers.Wait()
	return out
}

func (b builder) object(o *plan.Object) Object {
	masker := b.maskerFor(o)
	out := Object{
		Manifest:     o.Manifest,
		Kind:         o.Ref.Kind,
		Namespace:    o.Ref.Namespace,
		Name:         o.Ref.Name,
		APIVersion:   o.Key.APIVersion(),
		Op:           o.Op,
		Created:      creationTime(o),
		Missing:      o.Past.Missing,
		Untracked:    o.Ownership.Untracked,
		Unverified:   o.DryRun.Unverified,
		Reason:       o.Reason,
		Dependents:   o.Loss.Dependents,
		HookEvents:   o.Hook.Events,
		HookRuns:     o.Hook.Runs,
		LostClaims:   o.NameLostClaims(),
		isAsRecorded: o.Past.IsAsRecorded,
		orphans:      o.Strategy.Propagation == metav1.DeletePropagationOrphan,
	}
	out.setFindings(o.Findings.Remarks())
	out.awaitsParent = o.DryRun.AwaitsParent
	out.WaitsFor = listWaits(o)
	out.names = o.Mapping.Names
	if o.Desired.Body != nil {
		out.Origin = o.Desired.Origin.String()
	}
	setLabels(&out, o, masker)
	if o.Op.IsRefusal() {
		out.Reason = o.DescribeRefusal()
		out.AwaitsBinding = o.DryRun.AwaitsBinding
		out.HasOnlyConflicts = o.Reason == "" && o.Err == nil
	}
	if o.Err != nil {
		out.Reason = o.Err.Error()
		out.err = o.Failure()
		out.ScopeUnknown = o.Ref.Namespace == "" && plan.IsUnserved(o.Err)
	}
	out.OpStrategy = strategyName(o)
	out.WaitTo = waitTarget(o, b.rules)
	out.State, out.Info = reconcileState(o, b.rules)
	out.Info = b.scrubReason(o, out.Info)
	before := o.Diff.Before
	after := o.Diff.After
	if b.full && o.Diff.FullAfter != nil {
		before = o.Diff.FullBefore
		after = o.Diff.FullAfter
	}
	out.Before, out.After = masker.Pair(hideAdded(before, o, masker), hideAdded(after, o, masker))
	out.After = o.WithoutGenerated(out.After)
	out.emptiedKeys = listEmptiedKeys(before, after, out.After)
	if plan.HasGeneratedName(o.Desired) {
		out.Name = plan.GeneratedValue
	}
	out.Differences = maskDifferences(markAdded(o, masker), side{before, out.Before}, side{after, out.After}, masker, o)
	out.Predecessor = b.predecessor(o)
	out.Differences = append(out.Differences, maskLostEdits(o, out.Predecessor, masker)...)
	out.Hidden = maskDifferences(o.Hidden, side{}, side{}, masker, o)
	return out
}

// maskLostEdits returns the drift of an object's predecessor. shown is the masked form of that predecessor.
func maskLostEdits(o *plan.Object, shown *Predecessor, masker mask.Masker) []plan.Difference {
	old := o.Predecessor
	if old == nil {
		return nil
	}
	return maskDifferences(old.Differences, side{old.Diff.Before, shown.Before}, side{old.Diff.After, shown.After}, masker, old)
}

// setLabels copies the labels of the desired object, or else of the live one.
func setLabels(out *Object, o *plan.Object, masker mask.Masker) {
	labelled := o.Live
	if o.Desired.Body != nil {
		labelled = o.Desired.Body
	}
	out.allLabels = readLabels(labelled)
	out.Labels = visibleLabels(labelled, masker)
	if o.IsRemovedFromFiles() && len(o.Added) > 0 {
		shown := readLabels(hideAdded(o.Live, o, masker))
		maps.DeleteFunc(out.Labels, func(key, value string) bool { return shown[key] != value })
	}
}

// listWaits returns each wait of a handover once.
func listWaits(o *plan.Object) (waits []Wait) {
	for _, w := range o.Handover.Waits {
		wait := Wait{plan.EffectObject(w.For), w.Until}
		if !slices.Contains(waits, wait) {
			waits = append(waits, wait)
		}
	}
	return waits
}

// describeGenerated names the generated fields of an object, for the views that show no values.
func describeGenerated(o *plan.Object) string {
	var paths []string
	for _, path := range o.GeneratedPaths() {
		paths = append(paths, strings.TrimPrefix(path.String(), "."))
	}
	ref := o.Ref
	if plan.HasGeneratedName(o.Desired) {
		ref.Name = plan.GeneratedValue
	}
	return fmt.Sprintf("%s: generated at apply: %s", ref, strings.Join(paths, ", "))
}

// creationTime is nil unless the live object is from a cluster.
func creationTime(o *plan.Object) *time.Time {
	if o.UID == "" {
		return nil
	}
	at := (&unstructured.Unstructured{Object: o.Live}).GetCreationTimestamp()
	if at.IsZero() {
		return nil
	}
	return &at.Time
}

func readLabels(body map[string]any) map[string]string {
	all, _, _ := unstructured.NestedStringMap(body, "metadata", "labels")
	return all
}

// visibleLabels returns the labels of an object that aren't masked.
func visibleLabels(body map[string]any, masker mask.Masker) map[string]string {
	all := readLabels(body)
	if len(all) == 0 || !masker.Hides(body) {
		return all
	}
	masked := readLabels(masker.One(body))
	maps.DeleteFunc(all, func(key, value string) bool { return masked[key] != value })
	return all
}

// side is one version of an object.
type side struct{ plain, masked map[string]any }

// findMasked returns the masked value at a path, or nil. It also finds a list item whose key is masked.
func (s side) findMasked(finder *fields.Finder, at fieldpath.Path) any {
	if found := finder.Lookup(s.masked, at); found.OK {
		return found.V
	}
	place := finder.Locate(s.plain, at)
	if len(place) < len(at) {
		return nil
	}
	return place.In(s.masked)
}

// maskDifferences takes the values of a path from the masked bodies, so that masking happens
// in one place. It omits values that it can't find there.
func maskDifferences(list []plan.Difference, before, after side, masker mask.Masker, o *plan.Object) []plan.Difference {
	if len(list) == 0 {
		return nil // the common case, which needs no masking
	}
	if before.masked == nil && after.masked == nil {
		before.plain = o.Live
		after.plain = o.Desired.Body
		before.masked, after.masked = masker.Pair(before.plain, after.plain)
	}
	var finder fields.Finder
	out := make([]plan.Difference, 0, len(list))
	for _, d := range list {
		d.Live = before.findMasked(&finder, d.At)
		d.Desired = after.findMasked(&finder, d.At)
		out = append(out, d)
	}
	return out
}
