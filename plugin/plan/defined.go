package plan

import (
	"strings"
	"sync"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/check"
)

// definedKind is a kind whose CustomResourceDefinition is in the input.
type definedKind struct {
	definition map[string]any

	mu      sync.Mutex
	schemas map[string]*cluster.Schema // by version
}

// schema returns the schema that a version will have after the run, or nil if it has none.
func (k *definedKind) schema(version string) *cluster.Schema {
	k.mu.Lock()
	defer k.mu.Unlock()
	s, known := k.schemas[version]
	if !known {
		s = cluster.DefinedSchema(k.definition, version)
		k.schemas[version] = s
	}
	return s
}

// definedKinds finds the kinds whose CustomResourceDefinition is in the input. The first
// definition of a kind counts, as in the order of the run.
func definedKinds(inputs []Input) map[schema.GroupKind]*definedKind {
	out := map[schema.GroupKind]*definedKind{}
	for _, in := range inputs {
		for _, o := range in.Objects {
			if o.Ref().GroupKind() != object.CustomResourceDefinition {
				continue
			}
			group, _, _ := unstructured.NestedString(o.Body, "spec", "group")
			kind, _, _ := unstructured.NestedString(o.Body, "spec", "names", "kind")
			gk := schema.GroupKind{Group: group, Kind: kind}
			if out[gk] == nil {
				out[gk] = &definedKind{definition: o.Body, schemas: map[string]*cluster.Schema{}}
			}
		}
	}
	return out
}

// schemaAtWrite returns the schema that the server will use for the write. If the run applies the
// kind's definition, this is the new schema. A second apply then finds the object unchanged.
func (w *candidate) schemaAtWrite() *cluster.Schema {
	if w.local != nil {
		return w.local.schema(w.out.Desired.GVK().Version)
	}
	return w.schema
}

// awaitsDefinition reports whether the object fits only the definition of its kind that the run
// applies before it, and not the present one. refusal is the answer to its dry run, which also
// shows this if the server hasn't published the present schema yet.
func (w *candidate) awaitsDefinition(refusal error) bool {
	fits := func(s *cluster.Schema) bool { return len(check.Fields(withoutStatus(w.out.Send), s, false)) == 0 }
	undeclared := strings.Contains(refusal.Error(), "field not declared in schema")
	return w.local != nil && (undeclared || !fits(w.schema)) && fits(w.schemaAtWrite())
}
