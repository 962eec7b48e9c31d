package difference

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// pastTemplate is a template that a workload's controller has kept for kubectl rollout undo.
type pastTemplate struct {
	revision int64
	// hash is the label of its Pods.
	hash string
	body map[string]any
}

// undoTemplateEdit only advises rollout undo with a template that has worked. The previous one may be another broken edit.
func (s *search) undoTemplateEdit(ctx context.Context, b baseline) Repair {
	const advice = "undo the edit"
	templates := s.listPastTemplates(ctx)
	i := slices.IndexFunc(templates, s.hasHealthyPod)
	if i < 0 {
		i = slices.IndexFunc(templates, func(t pastTemplate) bool { return s.isReleased(t, b) })
	}
	if i < 0 {
		return newRepair(advice, "edit", s.ref)
	}
	return newRepair(advice, "rollout undo", s.ref, "--to-revision", strconv.FormatInt(templates[i].revision, 10))
}

// listPastTemplates returns the templates before the current one, the newest first.
func (s *search) listPastTemplates(ctx context.Context) (all []pastTemplate) {
	if !s.supportsRollout() {
		return nil
	}
	kind := schema.GroupKind{Group: "apps", Kind: "ControllerRevision"}
	if s.ref.GroupKind() == kinds.Deployment {
		kind.Kind = "ReplicaSet"
	}
	found, err := s.Pods.Narrow().ListKind(ctx, kind, s.ref.Namespace)
	s.noteUnread("its earlier templates", err)
	for _, u := range found {
		if metav1.IsControlledBy(u, s.workload) {
			all = append(all, readPastTemplate(u))
		}
	}
	slices.SortFunc(all, func(a, b pastTemplate) int { return cmp.Compare(b.revision, a.revision) })
	return slice.Filter(all, func(t pastTemplate) bool { return t.revision > 0 && t.revision < all[0].revision })
}

func readPastTemplate(u *unstructured.Unstructured) pastTemplate {
	hash := readHash(u.GetName())
	if revision, ok := u.Object["revision"].(int64); ok {
		return pastTemplate{revision, hash, fields.MapAt(u.Object, "data", "spec", "template")}
	}
	revision, _ := strconv.ParseInt(u.GetAnnotations()["deployment.kubernetes.io/revision"], 10, 64) // 0 is left out
	return pastTemplate{revision, hash, fields.MapAt(u.Object, "spec", "template")}
}

func readHash(name string) string { return name[strings.LastIndex(name, "-")+1:] }

func (s *search) hasHealthyPod(t pastTemplate) bool {
	return slices.ContainsFunc(s.siblings, func(pod readiness.Pod) bool {
		labels := pod.GetLabels()
		return isHealthy(pod) && readHash(cmp.Or(labels["pod-template-hash"], labels["controller-revision-hash"])) == t.hash
	})
}

// isReleased reports whether a template is that of the last ready revision. It is false if the workload also has
// a much older edit, which may be needed.
func (s *search) isReleased(t pastTemplate, b baseline) bool {
	isOld := func(e item) bool { return e.isByHand && !e.Time.IsZero() && b.lastWrite.Sub(e.Time) > MaxChangeLead }
	if !b.ready.IsGood() || b.ready.body(s.ref) == nil || slices.ContainsFunc(b.edits, isOld) {
		return false
	}
	applied, _ := normalize(kinds.Template(s.ref, b.ready.body(s.ref)))
	owners := s.readAuthors(s.workload.Object)
	isEdit := func(c change) bool {
		path := s.inWorkload(c.path)
		isStamp := slices.Contains([]string{"pod-template-hash", "kubectl.kubernetes.io/restartedAt", plan.RestartsAnnotation}, nameField(c.path))
		authors := owners.find(path)
		isOfServer := len(authors) == 0 || slices.ContainsFunc(authors, s.isDeployer)
		isDefault := c.after != nil && isOfServer && object.Equal(c.after, fields.Lookup(s.workload.Object, path).V)
		return !isStamp && !isDefault
	}
	return !slices.ContainsFunc(compareTemplates(applied, t.body), isEdit)
}
