package planner

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/deletion"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm/storage"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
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
	// HelmNamespaces says where the last-applied objects of Helm's releases are stored.
	HelmNamespaces storage.Namespaces
	// Live has objects that the caller has just read. A kind is only read if one of its objects isn't here.
	Live map[object.Ref]*unstructured.Unstructured
	// CheckGeneratedSecrets and CheckNeededSecrets are steps of complete. They may be nil.
	CheckGeneratedSecrets, CheckNeededSecrets Check
	// Spare is set if the run only deletes what it safely can. A refused deletion then leaves its object over.
	Spare Spare
	// FindHeldBack returns the changes that must wait for a refused object, with their reasons. It may be nil.
	FindHeldBack func(context.Context, *plan.Plan, *pods.Reader) (map[*plan.Object]plan.Hold, error)
	// ExplainUnprunable is that of handover.Planner.
	ExplainUnprunable func(context.Context, object.Ref) (string, error)
	// Stages and PreviewClaims are those of deletion.Gate.
	Stages        []order.Stage
	PreviewClaims deletion.PreviewClaims
	// Commands has the commands of each manifest. Without them, the plan advises none.
	Commands map[string]plan.ManifestCommands
}

// Plan compares the inputs with their records and the cluster.
func (p Planner) Plan(ctx context.Context, inputs []Input) (*Result, error) {
	d, err := newDraft(ctx, &p, inputs)
	if err != nil {
		return nil, err
	}
	d.plan.Actor = p.Actor
	if err := readLive(ctx, d); err != nil {
		return nil, err
	}
	markLostAutoscalers(ctx, d)
	if err := planObjects(ctx, d); err != nil {
		return nil, err
	}
	result := &Result{Plan: d.plan, Planner: p, Pods: d.pods, subjects: map[subjectKey]*subject{}}
	for _, s := range d.subjects {
		d.plan.Objects = append(d.plan.Objects, s.Object)
		result.subjects[subjectKey{s.Manifest, s.Ref}] = s
	}
	if err := d.planner.procedure().complete(ctx, d); err != nil {
		return nil, err
	}
	return result, nil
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
