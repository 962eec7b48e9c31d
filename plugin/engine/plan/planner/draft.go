package planner

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"runtime"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/handover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Draft is a plan that is being made. A Rule only reads it.
type Draft struct {
	Plan *plan.Plan
	// Pods reads other objects, each once.
	Pods    *pods.Reader
	planner *Planner
	// subjects are the desired objects, and removed the entries that left the files.
	subjects []*subject
	removed  []*removedEntry
	// live has the existing objects of both.
	live map[object.Ref]*unstructured.Unstructured
	// exchanges and possibleExchanges are those of handover.Planner.
	exchanges, possibleExchanges []handover.Exchange
	// otherRoutes are the Ingresses and routes outside the run that the same lists have returned.
	otherRoutes []*unstructured.Unstructured
}

// FieldManager returns the manager of the run's applies.
func (d *Draft) FieldManager() string { return d.planner.FieldManager }

// subject is a desired object that is being planned.
type subject struct {
	*plan.Object
	// found is the live object, or nil. The rules of the phase start get it before Live is set.
	found *unstructured.Unstructured
	// lesson is nil in the first comparison.
	lesson *lesson
	// isRevised is set if a Rule has changed Desired.
	isRevised bool
	// keepsEdits, isUnrecorded and isReplaceable are from Input.
	keepsEdits, isUnrecorded, isReplaceable bool
	planner                                 *Planner
	run                                     *planContext
	// record is nil for an object that isn't tracked. hasCharts is set if its manifest has releases.
	record    *state.Record
	hasCharts bool
	// takesOver is that of Input.
	takesOver bool
	// isFromCRDs is set for a definition in crds/ of a chart.
	isFromCRDs bool
	// entry is the object's entry if recorded is set.
	entry    state.Entry
	recorded bool
	// tracked is set if a record lists or will list the object. label is its ApplySet label.
	tracked bool
	label   string
	// recordExists is set if the record is already in the cluster.
	recordExists bool
	// claim is the entry that another record has for an object that isn't recorded.
	claim Claim
	// proven is set if the metadata alone showed that the object is unchanged.
	proven bool
	// differsOnlyByRules is set if the files differ from the entry only in values that rules keep from the cluster.
	differsOnlyByRules bool
	// scaled is set if an autoscaler in the input targets the object.
	scaled bool
	// earlierCount is from Input.EarlierCounts.
	earlierCount fields.Value
	// losesAutoscaler is set if the run means to delete its autoscaler.
	losesAutoscaler bool
	// newNamespace is set if the same run creates the object's namespace.
	newNamespace bool
	schema       *openapi.Schema
	// skipsSchema is set during a comparison without the schema, and stays set if that finds the object unchanged.
	skipsSchema bool
	// definition is nil unless the kind's CustomResourceDefinition is in the input.
	definition *definedKind
	// schemaVersion identifies the schema that the server uses to read a stored custom resource.
	// schemaUnknown is set if the lookup failed.
	schemaVersion string
	schemaUnknown bool
	// previous is the version that the diff of a new versioned object is based on.
	previous previousVersion
	// repeats were dropped from the desired object. planFindings are for the plan, see
	// collectFindings.
	repeats      []repeat
	planFindings plan.Findings
	// served is nil unless the object is read in another API version, because the run adds the desired one.
	served *cluster.Mapping
	// unplanned is the object before its planning. It is only set for an object that may be planned again.
	unplanned *plan.Object
	// refusalErr is the server's refusal of the dry run. current holders have the exclusive values that cause it.
	refusalErr error
	// hasTriedCreation is set after the dry run of a new object.
	hasTriedCreation bool
	currentHolders   []currentHolder
	// whyDeferred is set if a dry run says nothing before the run has written other objects.
	whyDeferred string
	// comparison is set while an existing object is planned.
	comparison *comparison
}

// planContext is shared by the subjects of one plan.
type planContext struct {
	// labels has the ApplySet labels of all manifests.
	labels      map[string]bool
	definitions map[schema.GroupKind]*definedKind
	releases    takeover.Releases
	// ownReleases has the releases of all manifests.
	ownReleases map[helm.Key]bool
	// workloads are the desired ones, by namespace. pruned has the departing objects that may own Pods.
	workloads map[string][]object.Object
	pruned    map[object.Ref]bool
	// claims are the desired PVCs.
	claims map[object.Ref]map[string]any
	pods   *pods.Reader
}

// newDraft finds the resource of every desired object, and of every record entry whose object was
// removed from the files.
func newDraft(ctx context.Context, p *Planner) (*Draft, error) {
	p.Masker = p.Masker.WithSecrets(p.Hasher.Secrets)
	d := &Draft{
		planner: p,
		Pods:    pods.NewReader(p.Cluster),
		Plan: &plan.Plan{
			Actor:    p.Actor,
			Commands: p.Shell,
			Context:  p.Cluster.Context(),
			Rules:    p.Policy.Rules,
			Masker:   p.Masker,
			FailOn:   p.FailOn,
			Restarts: p.RuleList.Restarts,
		},
		removed: collectRemoved(ctx, p, p.Manifests),
	}
	d.subjects = collectSubjects(ctx, d)
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	return d, cluster.RunUntilError(ctx, runtime.GOMAXPROCS(0), d.subjects, func(_ int, s *subject) error {
		return hashSubject(s)
	})
}

// collectSubjects lists the objects of the manifests that are part of the run.
func collectSubjects(ctx context.Context, d *Draft) []*subject {
	var out []*subject
	p := d.planner
	inputs := d.planner.Manifests
	run := &planContext{
		labels:      map[string]bool{},
		definitions: findDefinedKinds(inputs),
		releases:    takeover.Releases{StorageNamespaces: p.HelmNamespaces},
		ownReleases: map[helm.Key]bool{},
		workloads:   indexWorkloads(inputs),
		pruned:      findPruned(d.removed),
		claims:      indexClaims(inputs),
		pods:        d.Pods,
	}
	scaled := findScaled(inputs)
	namespaces := findNamespaces(inputs)
	for _, in := range inputs {
		run.labels[in.applySetID()] = true
		for _, key := range in.Releases {
			run.ownReleases[key] = true
		}
		if in.Unselected {
			continue
		}
		for _, o := range in.Objects {
			s := newSubject(ctx, p, run, in, o)
			s.scaled = scaled[s.Ref]
			s.newNamespace = namespaces[s.Ref.Namespace]
			out = append(out, s)
		}
	}
	return out
}

// newSubject finds the record entries and the resource of an object. It fails or refuses an object
// that can't be compared.
func newSubject(ctx context.Context, p *Planner, run *planContext, in Input, o object.Object) *subject {
	ref := o.Ref()
	s := &subject{
		Object:       &plan.Object{Manifest: in.Manifest, Ref: ref, Desired: o, Key: state.KeyOf(in.recordName(), o)},
		planner:      p,
		run:          run,
		definition:   run.definitions[ref.GroupKind()],
		record:       in.Record,
		hasCharts:    len(in.Releases) > 0,
		takesOver:    in.TakesOver,
		isFromCRDs:   kinds.IsDefinition(ref) && slices.Contains(in.ChartDefinitions, ref.Name),
		tracked:      in.Record != nil,
		recordExists: in.Record != nil && in.Record.Exists,
	}
	s.entry, s.recorded = in.findEntry(ref)
	s.label = in.applySetID()
	if last, isHook := in.RestoredHooks[ref]; isHook {
		s.entry = last
		s.recorded = true
		s.label = ""
		s.Hook.IsRestored = true
	}
	s.Ownership.IsReturned = in.Returned.Has(ref)
	if s.Ownership.IsReturned && !s.recorded {
		s.label = ""
	}
	s.previous.ref = in.Versions.previous[ref]
	if s.previous.ref != (object.Ref{}) {
		s.previous.entry, _ = in.findEntry(s.previous.ref)
	}
	s.Past.Awaited = s.entry.Awaited || s.entry.JobEnd == readiness.JobFailed
	s.keepsEdits = in.KeepsEdits
	s.isReplaceable = in.Replaceable.Has(ref)
	s.isUnrecorded = in.Unrecorded.Has(ref)
	s.earlierCount.V, s.earlierCount.OK = in.EarlierCounts[ref]
	s.Masking = newMasking(p, s.entry, s.previous.entry)
	s.Masking.Recorded = append(s.Masking.Recorded, in.Hidden[ref]...)
	var err error
	s.Strategy, err = p.RuleList.ReadStrategy(o.Body)
	s.Strategy.Authoritative = in.Authoritative
	s.Strategy.WaitTimeout = cmp.Or(s.Strategy.WaitTimeout, in.WaitTimeout)
	if err == nil {
		err = findMapping(ctx, s)
	}
	if err == nil {
		err = checkSize(o.Body)
	}
	if err != nil {
		s.failAtOrigin(err)
	} else if reason, refused := in.Refused[ref]; refused {
		s.refuseForInput(reason)
	}
	return s
}

func (s *subject) refuseForInput(reason string) {
	s.SetOp(plan.OpRefuse, reason)
	s.Ownership.IsInOtherManifest = true
}

func findMapping(ctx context.Context, s *subject) error {
	gvk := s.Desired.GVK()
	m, err := s.planner.Cluster.Mapping(ctx, gvk.GroupKind(), gvk.Version)
	switch {
	case err == nil && len(m.Verbs) > 0 && !m.Can("get"):
		return fmt.Errorf("the server doesn't store objects of kind %s, so they can't be applied", gvk.Kind)
	case err == nil:
		s.Mapping = m
		s.MappingKnown = true
		readSchemaVersion(ctx, s)
	case s.definition != nil:
		return findServedVersion(ctx, s, err)
	default:
		return err
	}
	return nil
}

// newMasking collects what the record knows about the secrets of an object.
func newMasking(p *Planner, entries ...state.Entry) plan.Masking {
	m := plan.Masking{Masker: p.Masker}
	for _, e := range entries {
		m.Recorded = append(m.Recorded, e.MaskRules()...)
		m.Unknown = m.Unknown || e.Secrecy == state.HiddenUnknown
	}
	return m
}

// failAtOrigin fails the object with an error that names its file.
func (s *subject) failAtOrigin(err error) { s.Fail(fmt.Errorf("%s: %w", s.Desired.Origin, err)) }

// markNotServedYet plans an object as on a cluster that never had its kind.
func (s *subject) markNotServedYet() {
	s.Mapping = cluster.Mapping{}
	s.MappingKnown = false
	s.AddFinding(plan.Detail(plan.TypeComparison, "its CustomResourceDefinition is created by the same run"))
}

// hasRecordedContent reports whether the desired object has the hash of its entry.
func (s *subject) hasRecordedContent() bool {
	if s.entry.ContentHash != "" && s.entry.ContentHash == s.ContentHash {
		return true
	}
	same, err := s.planner.Hasher.Matches(s.Desired.Body, s.entry.ContentHash)
	return err == nil && same
}

// findNamespaces returns the names of the Namespace objects in the selected manifests.
func findNamespaces(inputs []Input) map[string]bool {
	out := map[string]bool{}
	for _, in := range inputs {
		if in.Unselected {
			continue
		}
		for _, o := range in.Objects {
			if o.Ref().GroupKind() == kinds.Namespace {
				out[o.Name()] = true
			}
		}
	}
	return out
}

// hashSubject computes the content hash. An object with masked values has no hash while the key is
// unknown.
func hashSubject(s *subject) error {
	hash, err := s.planner.Hasher.Content(s.Desired.Body)
	if err != nil && !errors.Is(err, mask.ErrNoHashKey) {
		return fmt.Errorf("hash %s: %w", s.Ref, err)
	}
	s.ContentHash = hash
	return nil
}
