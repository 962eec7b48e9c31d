package plan

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// Reader is the cluster access that planning needs. Apply, Create, Update and Patch are only called
// as dry-runs.
type Reader interface {
	Mapping(ctx context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error)
	List(ctx context.Context, m cluster.Mapping, o cluster.ListOptions) ([]*unstructured.Unstructured, error)
	Get(ctx context.Context, m cluster.Mapping, namespace, name string) (*unstructured.Unstructured, error)
	Schema(ctx context.Context, gvk schema.GroupVersionKind) (*cluster.Schema, error)
	SchemaVersion(ctx context.Context, gv schema.GroupVersion) (string, error)
	Apply(ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.ApplyOptions) (*unstructured.Unstructured, error)
	Patch(ctx context.Context, m cluster.Mapping, namespace, name string, kind types.PatchType, data []byte, o cluster.WriteOptions) (*unstructured.Unstructured, error)
	Create(ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.WriteOptions) (*unstructured.Unstructured, error)
	Update(ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.WriteOptions) (*unstructured.Unstructured, error)
	Rehearses(ctx context.Context, gvk schema.GroupVersionKind) (bool, error)
	Context() cluster.ContextInfo
}

// Input is one built manifest with its record. If Record is nil, no object counts as removed.
type Input struct {
	Manifest         string
	Objects          []object.Object
	Record           *state.Record
	DefaultNamespace string
	// Unselected manifests aren't part of the run. They are listed so that an object that moved to
	// them doesn't count as removed.
	Unselected bool
	// Project names the file; empty for none.
	Project string
	// Authoritative makes the desired objects win on every run, as for generated Secrets. Fields of
	// other managers are overwritten, and objects with immutable changes are replaced.
	Authoritative bool
	// Marks are additional annotations that show that an earlier apply of the manifest created an
	// object, such as a release name. It may be nil.
	Marks map[string]string
	// Hooks are the objects of the manifest's charts that only exist for an event. They are never
	// deleted as objects that left the files.
	Hooks []object.Ref
	// Refused has the objects that must not be written because another manifest has them, with the
	// reason.
	Refused map[object.Ref]string
	// Former are objects of another tool that the manifest takes over without containing them.
	Former []Former
	// Versions is filled in by Planner.WithVersions.
	Versions Versions
}

// Planner makes plans. It never writes.
type Planner struct {
	Cluster Reader
	Policy  Policy
	Hasher  mask.Hasher
	// Concurrency bounds the requests in flight; 0 means 16.
	Concurrency int
	// ToolVersion is part of the key of cached verdicts.
	ToolVersion string
	// Circumstances is the result of the function Circumstances. If it is empty, every object is
	// compared and no proof is stored.
	Circumstances string
	// Verdicts caches verdicts between runs. It may be nil.
	Verdicts VerdictCache
	// Claims finds other records that list an object. If it is nil, the check is skipped.
	Claims Claims
	// Refresh compares every object, even if the record or the cache shows that it is unchanged.
	Refresh bool
	// KeepEvidence keeps the data that Plan.Explain and Plan.WriteUnchanged need. This data takes
	// most of a large plan's memory.
	KeepEvidence bool
	// DryRunCreates also asks the server about objects that don't exist yet. Without it,
	// they are only compared with the schema of their kind.
	DryRunCreates bool
	// IgnoreSchema skips the schema check.
	IgnoreSchema bool
	// Only selects the objects of the plan, and Except omits some of them.
	Only   Selection
	Except map[object.Ref]bool
}

// Plan compares the inputs with their records and the cluster.
func (p Planner) Plan(ctx context.Context, inputs []Input) (*Plan, error) {
	out := &Plan{Context: p.Cluster.Context(), rules: p.Policy.Rules, secrets: p.Hasher.Secrets}
	items, err := p.collect(ctx, inputs)
	if err != nil {
		return nil, err
	}
	if err := p.hashAll(items.candidates); err != nil {
		return nil, err
	}
	found, err := p.readLive(ctx, items)
	if err != nil {
		return nil, err
	}
	if err := p.each(ctx, len(items.candidates), func(i int) error {
		return p.decideObject(ctx, items.candidates[i], found)
	}); err != nil {
		return nil, err
	}
	for _, w := range items.candidates {
		out.Objects = append(out.Objects, w.out)
	}
	items.desired = desiredUIDs(items.candidates)
	if items, err = p.omit(out, items, found); err != nil {
		return nil, err
	}
	p.conclude(ctx, out, inputs, items, found)
	for _, o := range out.Objects {
		o.secrets = out.secrets
	}
	p.noteDeletedContents(ctx, out, inputs)
	out.Warnings = slices.Concat(out.Warnings, items.warnings, mistypedManifests(items.candidates))
	out.checkOrder()
	return out, nil
}

// Replan reads and plans one object again. Call it when a write finds a newer version of the
// object.
func (p Planner) Replan(ctx context.Context, old *Object) (*Object, error) {
	if !old.MappingKnown {
		return nil, fmt.Errorf("plan %s again: its kind is not served yet", old.Ref)
	}
	live, err := p.getOne(ctx, old.Mapping, old.Ref)
	if err != nil {
		return nil, fmt.Errorf("plan %s again: %w", old.Ref, err)
	}
	w := old.again
	if w == nil {
		return nil, fmt.Errorf("plan %s again: it was not planned from files", old.Ref)
	}
	p.DryRunCreates = false // the object is written next
	fresh := *w
	fresh.proven = false
	fresh.out = &Object{
		Manifest: old.Manifest, Ref: old.Ref, Key: old.Key, Mapping: old.Mapping, MappingKnown: true,
		Desired: old.Desired, ContentHash: old.ContentHash, Strategy: old.Strategy, again: w, hidden: old.hidden, secrets: old.secrets, Awaited: old.Awaited,
	}
	found := liveSet{}
	if live != nil {
		found[old.Ref] = live
	}
	if err := p.decideObject(ctx, &fresh, found); err != nil {
		return nil, err
	}
	return fresh.out, nil
}

// candidate is a built object that is being planned.
type candidate struct {
	out      *Object
	entry    state.Entry
	recorded bool
	label    string
	// tracked is set if a record lists or will list the object.
	tracked bool
	// recordExists is set if the record is already in the cluster.
	recordExists bool
	// claimant is another manifest whose record lists the object.
	claimant string
	schema   *cluster.Schema
	// proven is set if the metadata alone showed that the object is unchanged.
	proven bool
	// run has the ApplySet labels of all manifests of the run.
	run map[string]bool
	// releases are the Helm releases that objects of the run belong to.
	releases *helmReleases
	// scaled is set if an autoscaler in the input targets the object.
	scaled bool
	// newNamespace is set if the same run creates the object's namespace.
	newNamespace bool
	// local is its kind if the CustomResourceDefinition is in the input, else nil.
	local *definedKind
	// schemaVersion identifies the schema that the server uses to read a stored custom resource.
	// schemaUnknown is set if the lookup failed.
	schemaVersion string
	schemaUnknown bool
	// shown is the previous version of a new versioned object. shownEntry is its record entry.
	shown      object.Ref
	shownEntry state.Entry
}

func (p Planner) newCandidate(ctx context.Context, in Input, o object.Object, local map[schema.GroupKind]*definedKind) *candidate {
	gvk, ref := o.GVK(), o.Ref()
	w := &candidate{out: &Object{
		Manifest: in.Manifest, Ref: ref, Desired: o,
		Key: state.KeyOf(in.Manifest, o), secrets: p.Hasher.Secrets,
	}}
	w.out.again, w.local = w, local[gvk.GroupKind()]
	var unknown error
	w.tracked = in.Record != nil
	w.out.Strategy, unknown = p.Policy.strategyOf(o.Body)
	w.out.Strategy.Authoritative = in.Authoritative
	if in.Record != nil {
		w.entry, w.recorded = in.Record.Find(ref)
		w.out.Awaited, w.recordExists = w.entry.Awaited, in.Record.Exists
	}
	m, err := p.Cluster.Mapping(ctx, gvk.GroupKind(), gvk.Version)
	switch {
	case unknown != nil:
		w.out.Op, w.out.Err = OpError, fmt.Errorf("%s: %w", o.Origin, unknown)
	case err == nil && len(m.Verbs) > 0 && !m.Can("get"):
		w.out.Op, w.out.Err = OpError, fmt.Errorf("%s: the server doesn't store objects of kind %s, so they can't be applied", o.Origin, gvk.Kind)
	case err == nil:
		w.out.Mapping, w.out.MappingKnown = m, true
		p.noteSchema(ctx, w, in)
	case w.local != nil:
		w.notServedYet()
	default:
		w.out.Op, w.out.Err = OpError, fmt.Errorf("%s: %w", o.Origin, err)
	}
	if much := overfull(o.Body); much != "" && w.out.Op != OpError {
		w.out.Op, w.out.Err = OpError, fmt.Errorf("%s: %s", o.Origin, much)
	}
	if reason, refused := in.Refused[ref]; refused && w.out.Op != OpError {
		w.out.Op, w.out.Reason, w.out.disputed = OpRefuse, reason, true
	}
	return w
}

// decideObject fills in the plan of one object.
func (p Planner) decideObject(ctx context.Context, w *candidate, found liveSet) error {
	o := w.out
	if o.Op == OpError || o.Op == OpRefuse {
		return nil
	}
	live := found[o.Ref]
	if w.proven {
		setLive(o, live)
		return nil
	}
	if o.Strategy.LeftAlone() {
		o.decideLeftAlone(live)
		return nil
	}
	if live == nil && p.hasFinished(w) {
		o.decideFinished()
		return nil
	}
	p.readSchema(ctx, w, live != nil)
	if live == nil {
		ready := p.makeReady(w, o.Notes)
		w.newNamespace = w.newNamespace && found[object.Ref{Kind: "Namespace", Name: o.Ref.Namespace}] == nil
		err := p.decideCreate(ctx, w, ready)
		p.showVersion(ctx, w, found, ready)
		return err
	}
	return p.decideExisting(ctx, w, live)
}

// makeReady prepares a built object and notes the fields that it omits.
func (p Planner) makeReady(w *candidate, notes []string) prepared {
	o := w.out
	ready := prepare(o.Desired, o.Mapping, w.schemaAtWrite, w.label)
	o.Send, o.Notes = ready.send, append(slices.Clip(notes), ready.notes...)
	return ready
}

// rereads limits the retries for an object that changes between the read and the dry-run, usually
// because of a controller.
const rereads = 5

// errChangedMeanwhile means that the object changed after it was read.
var errChangedMeanwhile = errors.New("the object kept changing during the comparison")

// decideExisting compares an object that exists. An object that changes meanwhile is read
// and compared again.
func (p Planner) decideExisting(ctx context.Context, w *candidate, live *unstructured.Unstructured) error {
	o, notes := w.out, w.out.Notes
	for tries := 0; ; tries++ {
		setLive(o, live)
		if live.GetDeletionTimestamp() != nil {
			o.Op, o.Reason = OpBlocked, beingDeleted(live)
			return nil
		}
		ready := p.makeReady(w, notes)
		err := p.decideUpdate(ctx, w, ready)
		if err == nil {
			p.finishUpdate(ctx, w, ready)
			p.refuseForeign(o)
			return p.refuseLost(ctx, w)
		}
		if !errors.Is(err, errChangedMeanwhile) {
			return err
		}
		if tries == rereads {
			o.Op, o.Err = OpError, fmt.Errorf("%s: %w", o.Desired.Origin, err)
			return nil
		}
		if live, err = p.getOne(ctx, o.Mapping, o.Ref); err != nil {
			return fmt.Errorf("read %s again: %w", o.Ref, err)
		}
		if live == nil {
			o.Live, o.UID, o.ResourceVersion, o.Created = nil, "", "", nil
			return p.decideCreate(ctx, w, p.makeReady(w, notes))
		}
	}
}

// finishUpdate applies the object's update strategy to the decision, and remembers it.
func (p Planner) finishUpdate(ctx context.Context, w *candidate, ready prepared) {
	p.byStrategy(ctx, w.out, ready)
	p.remember(w)
	if !p.KeepEvidence {
		w.out.evidence = nil
	}
}

// hashAll computes the content hashes. An object with masked values has no hash
// while the key is unknown.
func (p Planner) hashAll(list []*candidate) error {
	for _, w := range list {
		hash, err := p.Hasher.Content(w.out.Desired.Body)
		if err != nil && !errors.Is(err, mask.ErrNoHashKey) {
			return fmt.Errorf("hash %s: %w", w.out.Ref, err)
		}
		w.out.ContentHash = hash
	}
	return nil
}

// readSchema fetches the schema for comparing an existing object or checking a new one.
func (p Planner) readSchema(ctx context.Context, w *candidate, exists bool) {
	if w.schema != nil || !w.out.MappingKnown {
		return
	}
	s, err := p.Cluster.Schema(ctx, w.out.Mapping.GVK)
	if err != nil {
		effect := "lists are compared by position"
		if !exists {
			effect = "its fields aren't checked"
		}
		w.out.Notes = append(w.out.Notes, effect+": the schema of the kind can't be read: "+err.Error())
	}
	w.schema = s
}

func setLive(o *Object, live *unstructured.Unstructured) {
	o.Live, o.UID, o.ResourceVersion = live.Object, live.GetUID(), live.GetResourceVersion()
	if at := live.GetCreationTimestamp(); !at.IsZero() {
		created := at.Time
		o.Created = &created
	}
}

// Unserved reports whether an object failed because its kind or version doesn't
// exist in the cluster.
func Unserved(err error) bool {
	var none *cluster.ErrNoKind
	return errors.As(err, &none)
}

// NeedsHashKey reports whether an object of the plan can't be hashed yet.
func (p *Plan) NeedsHashKey() bool {
	for _, o := range p.Objects {
		if o.Desired.Body != nil && o.ContentHash == "" && o.Err == nil {
			return true
		}
	}
	return false
}

// Rehash recomputes the content hashes with a newly created key.
func (p *Plan) Rehash(h mask.Hasher) error {
	for _, o := range p.Objects {
		if o.Desired.Body == nil {
			continue
		}
		hash, err := h.Content(o.Desired.Body)
		if err != nil {
			return fmt.Errorf("hash %s: %w", o.Ref, err)
		}
		o.ContentHash = hash
	}
	return nil
}
