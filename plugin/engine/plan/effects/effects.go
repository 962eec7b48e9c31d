package effects

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules/failon"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// effectType has the check for one type of effect.
type effectType struct {
	name string
	find search
}

type search func(context.Context, *clusterView) []finding

func combine(searches ...search) search {
	return func(ctx context.Context, cv *clusterView) (out []finding) {
		for _, find := range searches {
			out = append(out, find(ctx, cv)...)
		}
		return out
	}
}

// allChecks returns the checks in the order of their output. Each has a row in package failon.
func allChecks() []effectType {
	return []effectType{
		{failon.DataEffect, combine(
			findDataLoss, findUnmountedClaims, findMovedMounts, findReclaimedVolumes, findOtherWriters, findReplacedPasswords, findLastingUpgrades,
		)},
		{failon.SecondWriterEffect, findSecondWriters},
		{failon.EndpointsEffect, combine(findLostEndpoints, findEarlyMoves, findSinglePodGaps, findCutOffPods, findShrunkSuccessors)},
		{failon.MissingReferenceEffect, combine(findMissingReferences, findStalledHooks)},
		{failon.PodsRefusedEffect, combine(findRefusedPods, findStricterNamespaces, findOccupiedQuotas)},
		{failon.BrokenLinkEffect, combine(findBrokenLinks, findMentionedDeletions)},
		{failon.HostEffect, combine(findLostHosts, findDeletedCurrentHolders, findClaimedHosts)},
		{failon.NoNodeEffect, combine(findUnplacedPods, findOccupiedNodes)},
		{failon.AddressEffect, findLostAddresses},
		{failon.NoEvictionEffect, findBlockedEvictions},
		{failon.StoredObjectsEffect, findDroppedFields},
		{failon.RightsEffect, findGainedRights},
		{failon.TakeoverEffect, combine(findTakeovers, findForeignDeletions)},
		{failon.NewObjectEffect, findUnmetNeeds},
		{failon.StaleConfigEffect, findStaleConfig},
		{failon.RestartEffect, combine(findRestarts, findDeadPods, findReloads, findEarlyStops, findWaitsForClaims)},
	}
}

// Cluster is the access that the checks need. Create is only called as a dry run.
type Cluster interface {
	Mapping(ctx context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error)
	Create(ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.WriteOptions) (*unstructured.Unstructured, error)
}

// Finder finds the effects of plans.
type Finder struct {
	// Cluster is nil for ComparesFiles. The checks that need requests are then skipped.
	Cluster Cluster
	// Pods is needed with Cluster.
	Pods *pods.Reader
	// ComparesFiles is set if the plan has older files in place of live objects.
	ComparesFiles bool
	// IsAtomic is set if a failure undoes the run.
	IsAtomic bool
	// IsPreview is set if the plan is that of a preview.
	IsPreview bool
	// IsPreviewSet reports whether the ID of an ApplySet is that of a preview. It may be nil.
	IsPreviewSet func(ctx context.Context, id string) bool
	// HelmRelease is set if the plan predicts Helm.
	HelmRelease helm.Key
	// Hooks are those of charts that run. The hooks of one release must be in their order.
	Hooks []plan.HookRun
	// Unselected are the objects of the other manifests in the files.
	Unselected []object.Object
}

// Find returns the effects of a plan, warnings first. The result is incomplete if ctx has ended.
func (f Finder) Find(ctx context.Context, p *plan.Plan) []plan.Finding {
	if !slices.ContainsFunc(p.Objects, view.IsChange) && len(p.HookDeletions)+len(f.Hooks) == 0 {
		return nil
	}
	cv := newClusterView(f, p)
	checks := allChecks()
	results := cluster.Map(checks, func(c effectType) []finding { return runCheck(ctx, cv, c) })
	dropRepeatedDenials(results, p.Actor)
	var out []plan.Finding
	seen := map[[2]string]bool{}
	stopped := map[object.Ref]bool{}
	for i, c := range checks {
		for _, found := range results[i] {
			if found.mayRepeat && stopped[found.ref] {
				continue
			}
			stopped[found.ref] = stopped[found.ref] || found.stopsPods
			e := cv.newEffect(c.name, found)
			key := [2]string{e.Type, e.Message}
			if !seen[key] && !found.needsCluster() {
				seen[key] = true
				out = append(out, e)
			}
		}
	}
	order := []plan.Severity{plan.SeverityWarning, plan.SeverityInfo, plan.SeverityNotChecked}
	slices.SortStableFunc(out, func(a, b plan.Finding) int {
		return cmp.Compare(slices.Index(order, a.Severity), slices.Index(order, b.Severity))
	})
	return out
}

// finding is an effect without its type.
type finding struct {
	ref      object.Ref
	severity plan.Severity
	// text continues a sentence that begins with the object.
	text string
	// causes are the changes of other objects that lead to the finding.
	causes []*view.Change
	// quoted is the live object if it may be outside the plan, and text quotes its values.
	quoted map[string]any
	// stopsPods is set if the object can't start Pods. A later finding with mayRepeat is then left out.
	stopsPods, mayRepeat bool
	// isPlainRestart, isRecreate and restartedPods are those of plan.Finding.
	isPlainRestart, isRecreate bool
	restartedPods              int
	// errs are the reasons for SeverityNotChecked, and hasFailed and isOptional are those of plan.Finding.
	errs       []error
	hasFailed  bool
	isOptional bool
	// isDanger is that of plan.Finding.
	isDanger bool
	// needsFlag is set if no annotation accepts the finding.
	needsFlag bool
	// isGap is set if the finding is about a whole check.
	isGap bool
}

func warn(ref object.Ref, format string, args ...any) finding {
	return finding{ref: ref, severity: plan.SeverityWarning, text: fmt.Sprintf(format, args...)}
}

func inform(ref object.Ref, format string, args ...any) finding {
	return finding{ref: ref, severity: plan.SeverityInfo, text: fmt.Sprintf(format, args...)}
}

// cannotStart reports why a workload can't start new Pods.
func cannotStart(ref object.Ref, why string) finding {
	f := warn(ref, "can't start new Pods: %s", why)
	f.stopsPods = true
	return f
}

// notChecked reports that errors prevent the search for a risk, such as "lost endpoints". It needs at least one.
func notChecked(ref object.Ref, risk string, all ...error) finding {
	hasFailed := slices.ContainsFunc(all, cluster.IsFailedRead)
	return finding{
		ref:       ref,
		severity:  plan.SeverityNotChecked,
		text:      "is not checked for " + risk,
		errs:      all,
		hasFailed: hasFailed,
	}
}

func describeErrors(actor plan.Actor, all []error) string {
	reasons := sets.New[string]()
	denied := sets.New[string]()
	verb := ""
	for _, err := range all {
		request := (*cluster.Error)(nil)
		if errors.As(err, &request) && apierrors.IsForbidden(err) && apierror.IsPermissionDenied(err) {
			verb = request.Verb
			denied.Insert(strings.NewReplacer("sss", "sses", "cys", "cies").Replace(request.GroupKind.Kind + "s"))
		} else if request != nil && request.Verb == "list" {
			reasons.Insert("list " + request.GroupKind.String() + ": " + apierror.Shorten(apierror.Message(request.Err)))
		} else {
			reasons.Insert(apierror.Shorten(apierror.Message(err)))
		}
	}
	if len(denied) > 0 {
		reasons.Insert(actor.DescribeDenial(verb + " " + wording.List(sets.List(denied), maxNames)))
	}
	return strings.Join(wording.Shorten(sets.List(reasons), maxNames), "; ")
}

// noteIf turns a warning into a note.
func (f finding) noteIf(isHarmless bool) finding {
	if isHarmless {
		f.severity = plan.SeverityInfo
	}
	return f
}

// dangerIf lets a warning stop a rollback too.
func (f finding) dangerIf(isDanger bool) finding {
	f.isDanger = isDanger
	return f
}

func (f finding) causedBy(causes ...*view.Change) finding {
	f.causes = causes
	return f
}

// newEffect applies the annotations of the object and of the causes.
func (cv *clusterView) newEffect(name string, f finding) plan.Finding {
	e := plan.Finding{Type: name, Object: plan.EffectObject(f.ref), Severity: f.severity, HasFailed: f.hasFailed}
	e.SetPredicate(f.text)
	e.IsEffect = true
	e.IsDanger = f.isDanger
	e.IsOptional = f.isOptional
	e.Accepted = len(f.causes) > 0
	e.IsPlainRestart = f.isPlainRestart
	e.RestartedPods = f.restartedPods
	e.IsRecreate = f.isRecreate
	if len(f.errs) > 0 {
		e.SetPredicate(f.text + ": " + describeErrors(cv.plan.Actor, f.errs))
		e.IsDenied = !slices.ContainsFunc(f.errs, func(err error) bool { return err != nil && !apierror.IsPermissionDenied(err) })
	}
	for _, c := range f.causes {
		e.Sources = append(e.Sources, c.Object)
		e.Accepted = e.Accepted && slices.Contains(readAccepted(c.Object), name)
	}
	o := cv.FindPlanned(f.ref)
	if o != nil {
		e.Sources = append(e.Sources, o)
		e.Accepted = e.Accepted || slices.Contains(readAccepted(o), name)
	} else if f.quoted != nil {
		e.Sources = append(e.Sources, &plan.Object{Ref: f.ref, Live: f.quoted})
	}
	e.Accepted = e.Accepted && !f.needsFlag
	if e.Accepted && e.Severity == plan.SeverityWarning {
		e.Severity = plan.SeverityInfo
	}
	return e
}

// readAccepted returns the types that the desired object accepts, or the live one for a deletion.
func readAccepted(o *plan.Object) []string {
	body := o.Desired.Body
	if o.IsRemovedFromFiles() {
		body = o.Live
	}
	return plan.ListAccepted(body)
}

// CheckAnnotations returns a caution for each accepted type that doesn't exist.
func CheckAnnotations(p *plan.Plan) plan.Findings {
	var out plan.Findings
	types := failon.ListNames(failon.ClassEffect)
	for _, o := range p.Objects {
		for _, name := range readAccepted(o) {
			if !slices.Contains(types, name) {
				out.Add(plan.Caution(plan.TypeInput, "%s: the annotation %s names an unknown type of effect%s",
					o.Ref, plan.AcceptAnnotation, wording.Near(name, types)).About(o.Ref))
			}
		}
	}
	return out
}

// maxNames limits the names in one message.
const maxNames = 3

// needsCluster reports whether the first failed read only says that the run has no cluster.
func (f finding) needsCluster() bool {
	for _, err := range f.errs {
		if err != nil {
			return errors.Is(err, view.ErrNoCluster)
		}
	}
	return false
}
