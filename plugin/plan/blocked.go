package plan

import (
	"context"
	"errors"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/structured-merge-diff/v6/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
)

// RecreateAnnotation allows replacing an object if the server refuses to update it.
const RecreateAnnotation = "tazuna.pepabo.com/recreate"

// blocked marks an object whose update the server refuses. It is only
// replaced if the user allows that.
func (p Planner) blocked(ctx context.Context, o *Object, ready prepared, err error) {
	causes := causesOf(err)
	o.Op, o.Reason, o.Patch = OpBlocked, o.reason(err, causes), nil
	if !o.markImmutable(causes, mentionsImmutable(err)) {
		o.Notes = append(o.Notes, updateRefusedNote)
	}
	if !p.mayReplace(o) {
		return
	}
	// A replacement deletes first, so check that the server accepts the new object.
	if refused := p.dryRunAsNew(ctx, o); refused != nil {
		o.Reason += "; not replaced, because the server also refuses the new object: " + o.reason(refused, causesOf(refused))
		return
	}
	o.Op, o.after, o.Status = OpReplace, ready.desired, ready.status
}

// updateRefusedNote explains a refusal that names no changed field. Another manager may have set a field
// that is incompatible with the new values. Such a field isn't removed.
const updateRefusedNote = "the server accepts the desired object as a new object, but not as an update. Either a changed field can never be updated, " +
	"or a field set by another manager blocks the change. In that case, remove the field with kubectl edit and apply again"

// onlyAsUpdate reports whether the server refuses the body only as an update, so that a replacement
// would help. A CEL rule may return any message. For an unknown message it therefore dry-runs the
// body under another name.
func (p Planner) onlyAsUpdate(ctx context.Context, o *Object, err error) bool {
	if refusedByRule(err) {
		return false // a replacement would bypass the rule
	}
	return mentionsImmutable(err) || p.dryRunAsNew(ctx, o) == nil
}

// refusedByRule reports whether an admission policy or webhook refused the request.
func refusedByRule(err error) bool {
	return strings.Contains(err.Error(), "ValidatingAdmissionPolicy") || strings.Contains(err.Error(), "admission webhook")
}

// dryRunAsNew dry-runs the creation of the object under an unused name.
func (p Planner) dryRunAsNew(ctx context.Context, o *Object) error {
	_, err := p.dryRunCreate(ctx, o, withName(o.Send, probeName))
	return err
}

func withName(body map[string]any, name string) map[string]any {
	return fields.Set(body, fieldpath.MakePathOrDie("metadata", "name"), name)
}

// probeName is only ever sent with dryRun=All.
const probeName = "tazuna-dry-run-probe"

func (p Planner) mayReplace(o *Object) bool {
	if o.Desired.Annotation(RecreateAnnotation) == "true" {
		return true
	}
	if o.Strategy.Authoritative || o.Strategy.Update == rules.UpdateReplace || o.Strategy.Update == rules.AlwaysReplace {
		return true
	}
	gk := o.Ref.GroupKind()
	return p.Policy.Recreate && !neverRecreated(gk) || p.Policy.RecreateRuns && runsOnce(gk)
}

// runsOnce reports whether objects of a kind run to completion. Such an object must be replaced to
// run its new version.
func runsOnce(gk schema.GroupKind) bool {
	return gk == schema.GroupKind{Group: "batch", Kind: "Job"} || gk == schema.GroupKind{Kind: "Pod"}
}

// neverRecreated reports whether replacing an object of a kind loses data or contained objects.
// Policy.Recreate doesn't cover these kinds. They need an annotation on the object.
func neverRecreated(gk schema.GroupKind) bool {
	switch gk {
	case object.CustomResourceDefinition, schema.GroupKind{Group: "apps", Kind: "StatefulSet"}:
		return true
	case schema.GroupKind{Kind: "PersistentVolumeClaim"}, schema.GroupKind{Kind: "PersistentVolume"}, schema.GroupKind{Kind: "Namespace"}:
		return true
	default:
		return false
	}
}

func causesOf(err error) []metav1.StatusCause {
	var status apierrors.APIStatus
	if !errors.As(err, &status) || status.Status().Details == nil {
		return nil
	}
	return status.Status().Details.Causes
}

// reason summarises the refused fields and their causes, without the values that the server quotes.
func (o *Object) reason(err error, causes []metav1.StatusCause) string {
	if len(causes) == 0 {
		return Shorten(o.scrub(err))
	}
	var parts []string
	for _, c := range causes {
		text := Shorten(o.scrubText(WithoutValue(c.Message)))
		if !WholeObject(c.Field) {
			text = c.Field + ": " + text
		}
		parts = append(parts, text)
	}
	return strings.Join(parts, "; ") + Oversized(err, o.Send)
}
