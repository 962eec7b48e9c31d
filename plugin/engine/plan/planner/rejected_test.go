package planner

import (
	"testing"

	"github.com/stretchr/testify/require"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
)

// A refused change doesn't always mean that a field is immutable.
func TestMarkImmutable(t *testing.T) {
	cause := func(field, message string) []metav1.StatusCause {
		return []metav1.StatusCause{{Type: metav1.CauseTypeForbidden, Field: field, Message: message}}
	}
	tests := map[string]struct {
		causes []metav1.StatusCause
		want   []plan.FieldVerdict
		marked bool
	}{
		"the field itself": {cause("spec.size", "a validation rule of the field"), []plan.FieldVerdict{plan.VerdictImmutable, plan.VerdictRelease, plan.VerdictDrift}, true},
		"its parent, reported as immutable": {
			cause("spec", "field is immutable"), []plan.FieldVerdict{plan.VerdictImmutable, plan.VerdictRelease, plan.VerdictImmutable}, true,
		},
		"its parent, for another reason": {
			cause("spec", "size and max cannot be both set"), []plan.FieldVerdict{plan.VerdictChange, plan.VerdictRelease, plan.VerdictDrift}, false,
		},
		"a field without a difference": {cause("spec.strategy.rollingUpdate", "may not be specified"), []plan.FieldVerdict{plan.VerdictChange, plan.VerdictRelease, plan.VerdictDrift}, false},
		"a field with a similar name":  {cause("spec.sizes", "a validation rule of the field"), []plan.FieldVerdict{plan.VerdictChange, plan.VerdictRelease, plan.VerdictDrift}, false},
		"a child of the field":         {cause("spec.size.x", "a validation rule of the field"), []plan.FieldVerdict{plan.VerdictImmutable, plan.VerdictRelease, plan.VerdictDrift}, true},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			o := &plan.Object{Differences: []plan.Difference{
				{Path: ".spec.size", Verdict: plan.VerdictChange}, {Path: ".spec.max", Verdict: plan.VerdictRelease}, {Path: ".spec.other", Verdict: plan.VerdictDrift},
			}}
			err := &apierrors.StatusError{ErrStatus: metav1.Status{Message: tt.causes[0].Message}}
			require.Equal(t, tt.marked, markImmutable(o.Differences, tt.causes, apierror.MentionsImmutable(err)))
			var got []plan.FieldVerdict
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
			o := &plan.Object{}
			for _, path := range append(test.immutable, test.mutable...) {
				o.Differences = append(o.Differences, plan.Difference{Path: path, Verdict: plan.VerdictChange})
			}
			require.True(t, markImmutable(o.Differences, []metav1.StatusCause{{Field: "spec", Message: test.message}}, true))
			for i, d := range o.Differences {
				require.Equal(t, i < len(test.immutable), d.Verdict == plan.VerdictImmutable, d.Path)
			}
		})
	}
}
