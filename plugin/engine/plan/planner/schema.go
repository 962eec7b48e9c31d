package planner

import (
	"context"
	"fmt"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/check"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
)

// readSchema fetches the schema for comparing an existing object or checking a new one.
func readSchema(ctx context.Context, s *subject, exists bool) {
	if s.schema != nil || !s.MappingKnown {
		return
	}
	var err error
	s.schema, err = s.planner.Cluster.Schema(ctx, s.Mapping.GVK)
	if err != nil {
		effect := "lists are compared by position"
		if !exists {
			effect = "its fields aren't checked"
		}
		s.AddFinding(plan.Note(plan.TypeComparison, "%s: the schema of the kind can't be read: %s", effect, err))
	}
}

// listChangedKinds returns the kinds with an object that needs its schema, whatever its live state is.
func listChangedKinds(reads []*kindRead) []schema.GroupVersionKind {
	isChanged := func(s *subject) bool {
		return s.Op == plan.OpNone && !s.Strategy.LeftAlone() && !hasEarlierProof(s) && !mayNeedNoSchema(s)
	}
	var changed []schema.GroupVersionKind
	for _, r := range reads {
		if slices.ContainsFunc(r.subjects, isChanged) {
			changed = append(changed, r.mapping.GVK)
		}
	}
	return changed
}

// readSchemasAhead fills the cache of the client. After a failure, readSchema tries again and reports it.
func readSchemasAhead(ctx context.Context, p *Planner, needed []schema.GroupVersionKind) {
	_ = cluster.RunUntilError(ctx, p.concurrency(), needed, func(_ int, kind schema.GroupVersionKind) error {
		_, err := p.Cluster.Schema(ctx, kind)
		return err
	})
}

// schemaAtWrite returns the schema that the server will use for the write. If the run applies the
// kind's definition, this is the new schema. A second apply then finds the object unchanged.
func (s *subject) schemaAtWrite() *openapi.Schema {
	if s.definition != nil {
		return s.definition.schema(s.Desired.GVK().Version)
	}
	return s.schema
}

// definedKind is a kind whose CustomResourceDefinition is in the input.
type definedKind struct {
	definition map[string]any

	mu      sync.Mutex
	schemas map[string]*openapi.Schema // by version
}

// schema returns the schema that a version will have after the run, or nil if it has none.
func (k *definedKind) schema(version string) *openapi.Schema {
	k.mu.Lock()
	defer k.mu.Unlock()
	s, known := k.schemas[version]
	if !known {
		s = openapi.DefinedSchema(k.definition, version)
		k.schemas[version] = s
	}
	return s
}

// findDefinedKinds finds the kinds whose CustomResourceDefinition is in the input. The first
// definition of a kind counts, as in the order of the run.
func findDefinedKinds(inputs []Input) map[schema.GroupKind]*definedKind {
	out := map[schema.GroupKind]*definedKind{}
	for _, in := range inputs {
		for _, o := range in.Objects {
			if !kinds.IsDefinition(o.Ref()) {
				continue
			}
			gk := kinds.ReadDefinition(o.Body).GroupKind
			if out[gk] == nil {
				out[gk] = &definedKind{definition: o.Body, schemas: map[string]*openapi.Schema{}}
			}
		}
	}
	return out
}

// DropUndeclared removes the fields that their kind doesn't declare from the objects, and
// describes them. Server-side apply refuses such fields at every level of validation. inputs
// provide the CustomResourceDefinitions of the run.
func DropUndeclared(ctx context.Context, c Reader, inputs []Input, objects []*object.Object) (dropped []object.Mistake) {
	defined := findDefinedKinds(inputs)
	for _, o := range objects {
		var s *openapi.Schema
		var err error
		kind := defined[o.Ref().GroupKind()]
		if kind != nil {
			s = kind.schema(o.GVK().Version)
		} else {
			s, err = c.Schema(ctx, o.GVK())
		}
		if err != nil {
			continue // the server decides
		}
		faults := slices.DeleteFunc(check.Fields(o.Body, s, kinds.IsBuiltIn(o.Ref().Group)), func(f check.Fault) bool {
			return !f.Undeclared
		})
		if len(faults) > 0 {
			o.Body = o.DeepCopy().Body
		}
		for _, f := range faults {
			text := fmt.Sprintf("dropped %s: %s", f.Path.Describe(o.Body), f.Text)
			dropped = append(dropped, object.NewMistake(o.Position(f.Path), o.Ref(), text))
			parent, _ := f.Path[:len(f.Path)-1].In(o.Body).(map[string]any)
			delete(parent, f.Path[len(f.Path)-1])
		}
	}
	return dropped
}
