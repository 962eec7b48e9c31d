package plan

import (
	"testing"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestMayReplace(t *testing.T) {
	job, pod := schema.GroupKind{Group: "batch", Kind: "Job"}, schema.GroupKind{Kind: "Pod"}
	config, claim := schema.GroupKind{Kind: "ConfigMap"}, schema.GroupKind{Kind: "PersistentVolumeClaim"}
	tests := map[string]struct {
		policy    Policy
		annotated bool
		yes, no   []schema.GroupKind
	}{
		"not requested":           {no: []schema.GroupKind{job, pod, config, claim, object.CustomResourceDefinition}},
		"the flag":                {policy: Policy{Recreate: true}, yes: []schema.GroupKind{job, pod, config}, no: []schema.GroupKind{claim, object.CustomResourceDefinition}},
		"a tazuna.yaml":           {policy: Policy{RecreateRuns: true}, yes: []schema.GroupKind{job, pod}, no: []schema.GroupKind{config, claim, object.CustomResourceDefinition}},
		"the object's annotation": {annotated: true, yes: []schema.GroupKind{job, config, claim, object.CustomResourceDefinition}},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			may := func(gk schema.GroupKind) bool {
				o := &Object{Ref: object.Ref{Group: gk.Group, Kind: gk.Kind}, Desired: object.Object{Body: map[string]any{}}}
				if tt.annotated {
					o.Desired.Body["metadata"] = map[string]any{"annotations": map[string]any{RecreateAnnotation: "true"}}
				}
				return Planner{Policy: tt.policy}.mayReplace(o)
			}
			for _, gk := range tt.yes {
				require.True(t, may(gk), "%s", gk)
			}
			for _, gk := range tt.no {
				require.False(t, may(gk), "%s", gk)
			}
		})
	}
}

// A refused change doesn't always mean that a field is immutable.
func TestMarkImmutable(t *testing.T) {
	cause := func(field, message string) []metav1.StatusCause {
		return []metav1.StatusCause{{Type: metav1.CauseTypeForbidden, Field: field, Message: message}}
	}
	tests := map[string]struct {
		causes []metav1.StatusCause
		want   []Verdict
		marked bool
	}{
		"the field itself": {cause("spec.size", "a validation rule of the field"), []Verdict{VerdictImmutable, VerdictRelease, VerdictDrift}, true},
		"its parent, reported as immutable": {
			cause("spec", "field is immutable"), []Verdict{VerdictImmutable, VerdictRelease, VerdictImmutable}, true,
		},
		"its parent, for another reason": {
			cause("spec", "size and max cannot be both set"), []Verdict{VerdictChange, VerdictRelease, VerdictDrift}, false,
		},
		"a field without a difference": {cause("spec.strategy.rollingUpdate", "may not be specified"), []Verdict{VerdictChange, VerdictRelease, VerdictDrift}, false},
		"a field with a similar name":  {cause("spec.sizes", "a validation rule of the field"), []Verdict{VerdictChange, VerdictRelease, VerdictDrift}, false},
		"a child of the field":         {cause("spec.size.x", "a validation rule of the field"), []Verdict{VerdictImmutable, VerdictRelease, VerdictDrift}, true},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			o := &Object{Differences: []Difference{
				{Path: ".spec.size", Verdict: VerdictChange}, {Path: ".spec.max", Verdict: VerdictRelease}, {Path: ".spec.other", Verdict: VerdictDrift},
			}}
			err := &apierrors.StatusError{ErrStatus: metav1.Status{Message: tt.causes[0].Message}}
			require.Equal(t, tt.marked, o.markImmutable(tt.causes, mentionsImmutable(err)))
			var got []Verdict
			for _, d := range o.Differences {
				got = append(got, d.Verdict)
			}
			require.Equal(t, tt.want, got)
		})
	}
}

func TestFieldsThatARefusalExemptsAreNotImmutable(t *testing.T) {
	const (
		statefulSet = "Forbidden: updates to statefulset spec for fields other than 'replicas', 'ordinals', 'template', " +
			"'updateStrategy', 'persistentVolumeClaimRetentionPolicy' and 'minReadySeconds' are forbidden"
		pod = "Forbidden: pod updates may not change fields other than `spec.containers[*].image`,`spec.activeDeadlineSeconds`," +
			"`spec.tolerations` (only additions to existing tolerations)\n-  spec.nodeName"
		claim = "Forbidden: spec is immutable after creation except resources.requests and volumeAttributesClassName for bound claims"
	)
	tests := map[string]struct {
		message            string
		immutable, mutable []string
	}{
		"StatefulSet": {statefulSet, []string{".spec.serviceName"}, []string{`.spec.template.spec.containers[name="db"].image`, ".spec.replicas"}},
		"Pod":         {pod, []string{`.spec.containers[name="a"].args`, ".spec.nodeName"}, []string{`.spec.containers[name="a"].image`}},
		"claim":       {claim, []string{".spec.accessModes"}, []string{".spec.resources.requests.storage"}},
		"unbound":     {claim, []string{".spec.resources.requests.storage"}, []string{".metadata.labels.a"}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			o := &Object{}
			for _, path := range append(test.immutable, test.mutable...) {
				o.Differences = append(o.Differences, Difference{Path: path, Verdict: VerdictChange})
			}
			require.True(t, o.markImmutable([]metav1.StatusCause{{Field: "spec", Message: test.message}}, true))
			for i, d := range o.Differences {
				require.Equal(t, i < len(test.immutable), d.Verdict == VerdictImmutable, d.Path)
			}
		})
	}
}
