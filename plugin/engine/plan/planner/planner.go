package planner

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// Reader is the cluster access that planning needs. Apply, Create, Update and Patch are only called
// as dry-runs.
type Reader interface {
	Mapping(ctx context.Context, gk schema.GroupKind, version string) (cluster.Mapping, error)
	List(ctx context.Context, m cluster.Mapping, o cluster.ListOptions) ([]*unstructured.Unstructured, error)
	Get(ctx context.Context, m cluster.Mapping, namespace, name string) (*unstructured.Unstructured, error)
	Schema(ctx context.Context, gvk schema.GroupVersionKind) (*openapi.Schema, error)
	SchemaVersion(ctx context.Context, gv schema.GroupVersion) (string, error)
	Apply(ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.ApplyOptions) (*unstructured.Unstructured, error)
	Patch(ctx context.Context, m cluster.Mapping, namespace, name string, kind types.PatchType, data []byte, o cluster.WriteOptions) (*unstructured.Unstructured, error)
	Create(ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.WriteOptions) (*unstructured.Unstructured, error)
	Update(ctx context.Context, m cluster.Mapping, body map[string]any, o cluster.WriteOptions) (*unstructured.Unstructured, error)
	SupportsDryRun(ctx context.Context, gvk schema.GroupVersionKind) (bool, error)
	Context() cluster.ContextInfo
	RefreshKindsInGroups(ctx context.Context, groups sets.Set[string]) ([]cluster.Mapping, error)
	deletion.KindLister
}

// Planner makes plans. It never writes.
type Planner struct {
	Cluster Reader
	// Actor has the rights with which Cluster reads.
	Actor plan.Actor
	Policy
	Hasher mask.Hasher
	// Masker is that of the run. The planner adds the secrets of Hasher.
	Masker mask.Masker
	// Concurrency bounds the requests in flight; 0 means 16.
	Concurrency int
	// ToolVersion is part of the key of cached verdicts.
	ToolVersion string
	// ClusterFingerprint is the result of the function ClusterFingerprint. If it is empty, every
	// object is compared and no proof is stored.
	ClusterFingerprint string
	// Settings has the schemas that the caller has already read. It may be nil.
	Settings *plan.SettingsSchemas
	// Verdicts caches verdicts between runs. It may be nil.
	Verdicts VerdictCache
	// Claims finds other records that list an object. If it is nil, the check is skipped.
	Claims Claims
	// IsPreview reports whether an environment is a preview. It may be nil.
	IsPreview func(environment string) bool
	// PreviewClaims is that of deletion.Gate.
	PreviewClaims deletion.PreviewClaims
	// Shell spells commands for the same cluster and user.
	Shell shell.Builder
	// Commands has the commands of each manifest. Without them, the plan advises none.
	Commands map[string]plan.ManifestCommands

	currentInputs
}

// currentInputs are set by Plan, and have the decisions of the phase Revise.
type currentInputs = Inputs

// Plan compares the inputs with their records and the cluster.
func (p Planner) Plan(ctx context.Context, inputs Inputs) (*Result, error) {
	p.currentInputs = inputs
	p.Manifests = slices.Clone(inputs.Manifests)
	d, err := newDraft(ctx, &p)
	if err != nil {
		return nil, err
	}
	if err := readLive(ctx, d); err != nil {
		return nil, err
	}
	markLostAutoscalers(ctx, d)
	if err := planObjects(ctx, d); err != nil {
		return nil, err
	}
	result := &Result{Plan: d.Plan, Planner: p, Pods: d.Pods, subjects: map[subjectKey]*subject{}}
	for _, s := range d.subjects {
		d.Plan.Objects = append(d.Plan.Objects, s.Object)
		result.subjects[subjectKey{s.Manifest, s.Ref}] = s
	}
	if err := d.planner.RuleList.procedure.complete(ctx, d); err != nil {
		return nil, err
	}
	return result, follow(ctx, d, p.RuleList.Finish)
}

// Result is a plan, and the facts that Replan and Proof need while it is applied.
type Result struct {
	*plan.Plan
	// Planner has the settings for Replan.
	Planner Planner
	// Pods has the Pods that the plan has read.
	Pods     *pods.Reader
	subjects map[subjectKey]*subject
}

type subjectKey struct {
	manifest string
	ref      object.Ref
}

// Replan reads and plans one object again. Call it when a write finds a newer version of the
// object.
func (r Result) Replan(ctx context.Context, old *plan.Object) (*plan.Object, error) {
	first := r.subjects[subjectKey{old.Manifest, old.Ref}]
	switch {
	case !old.MappingKnown:
		return nil, fmt.Errorf("plan %s again: its kind is not served yet", old.Ref)
	case first == nil:
		return nil, fmt.Errorf("plan %s again: it was not planned from files", old.Ref)
	}
	live, err := first.readAgain(ctx, old.Mapping)
	if err != nil {
		return nil, fmt.Errorf("plan %s again: %w", old.Ref, err)
	}
	r.Planner.DryRunCreates = false // the object is written next
	s := *first
	s.planner = &r.Planner
	s.proven = false
	s.Object = &plan.Object{
		Manifest:     old.Manifest,
		Ref:          old.Ref,
		Key:          old.Key,
		Mapping:      old.Mapping,
		MappingKnown: true,
		Desired:      old.Desired,
		ContentHash:  old.ContentHash,
		Strategy:     old.Strategy,
		Masking:      old.Masking,
		Past:         plan.Past{Awaited: old.Past.Awaited},
		Ownership:    plan.Ownership{IsReturned: old.Ownership.IsReturned},
		Handover:     old.Handover,
		Restart:      old.Restart,
		Hook:         plan.Hook{IsRestored: old.Hook.IsRestored},
	}
	if err := planObject(ctx, &s, live); err != nil {
		return nil, err
	}
	return s.Object, nil
}

// Proof returns a fingerprint of an up-to-date object. The record stores it so that later runs can
// skip the comparison. It is empty if the object differs, isn't ready, needs a dry-run, or has
// hidden differences, which every run must count.
func (r Result) Proof(o *plan.Object, live map[string]any) string {
	first := r.subjects[subjectKey{o.Manifest, o.Ref}]
	if first == nil {
		return ""
	}
	s := *first
	s.Object = o
	return newProof(&s, live)
}

// UseHasher gives the objects their content hashes, once the run has created the cluster's first key. It is the only
// change after Plan has returned, and alters no operation.
func (r *Result) UseHasher(h mask.Hasher) error {
	r.Planner.Hasher = h
	for _, o := range r.Objects {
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

// Finish makes a plan from operations that the caller has chosen, without a comparison. Only the rules of that phase run.
func (p Planner) Finish(ctx context.Context, start plan.Plan, inputs Inputs) (*plan.Plan, error) {
	p.currentInputs = inputs
	d := &Draft{planner: &p, Plan: &start, Pods: pods.NewReader(p.Cluster)}
	return d.Plan, follow(ctx, d, p.RuleList.Finish)
}
