package deletion

import (
	"context"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// maxMarkedClaims limits the PVCs that the mark of a Secret names.
const maxMarkedClaims = 500

// keepSecrets keeps the Secrets of each manifest that leaves a bound PVC behind. Any of them may have the only copy of
// the password or the key to its data.
func keepSecrets(ctx context.Context, c *check) {
	fates := newClaimFates(c)
	departing := map[string][]*plan.Object{}
	for _, o := range slices.Concat(c.plan.Objects, c.Missing) {
		if o.IsRemovedFromFiles() {
			departing[o.Manifest] = append(departing[o.Manifest], o)
		}
	}
	spared := sets.New[*plan.Object]()
	for i := range c.plan.Manifests {
		m := &c.plan.Manifests[i]
		spared.Insert(fates.keepSecrets(ctx, m, departing[m.Name])...)
	}
	c.plan.Objects = slices.DeleteFunc(c.plan.Objects, spared.Has)
}

// keepSecrets decides for one manifest, and returns the deletions that must leave the plan.
func (f *claimFates) keepSecrets(ctx context.Context, m *plan.Manifest, departing []*plan.Object) (spared []*plan.Object) {
	kept := &m.KeptSecrets
	claims := sets.New[object.Ref]()
	for _, o := range departing {
		left := f.listLeftBehind(ctx, o)
		claims.Insert(left...)
		if len(left) > 0 && o.UID != "" {
			kept.Users = append(kept.Users, o.Ref)
		}
	}
	isLeaving := len(claims) > 0
	secrets := map[object.Ref]plan.KeptSecret{}
	for _, o := range slice.Filter(departing, f.mayHavePassword) {
		earlier := slice.Filter(readKeptClaims(o.Live, m.Name), func(claim object.Ref) bool { return f.stays(ctx, claim) })
		if !isLeaving && len(earlier) == 0 {
			continue
		}
		claims.Insert(earlier...)
		spared = append(spared, o)
		secrets[o.Ref] = plan.KeptSecret{Ref: o.Ref, UID: o.UID}
		kept.Keys = append(kept.Keys, o.Key)
	}
	if isLeaving {
		maps.Copy(secrets, f.findOtherSecrets(ctx, m, departing, claims))
	}
	if len(secrets) == 0 {
		return nil
	}
	for _, ref := range slices.SortedFunc(maps.Keys(secrets), object.CompareRefs) {
		kept.Secrets = append(kept.Secrets, secrets[ref])
	}
	all := slices.SortedFunc(maps.Keys(claims), object.CompareRefs)
	kept.Claims = all[:min(len(all), maxMarkedClaims)]
	kept.Note = f.describeKept(m, all)
	f.plan.Findings.Add(kept.Note)
	return spared
}

func readKeptClaims(secret map[string]any, manifest string) []object.Ref {
	if !plan.IsKeptFor(secret, manifest) {
		return nil
	}
	return plan.ReadKeptMark(secret).Claims
}

// mayHavePassword reports whether an operation deletes a Secret that could stay, and that the data may need.
func (f *claimFates) mayHavePassword(o *plan.Object) bool {
	opensNoData := []corev1.SecretType{corev1.SecretTypeDockerConfigJson, corev1.SecretTypeDockercfg, corev1.SecretTypeServiceAccountToken}
	return o.Op == plan.OpDelete &&
		o.Ref.GroupKind() == kinds.Secret &&
		!f.deletedNamespaces[o.Ref.Namespace] &&
		!slices.Contains(opensNoData, corev1.SecretType(fields.TextAt(o.Live, "type")))
}

// findOtherSecrets returns the Secrets of a manifest that stay anyway, and that its files don't have as objects. Those
// of hooks and those with a keep mark are examples. It looks in the namespaces of the PVCs.
func (f *claimFates) findOtherSecrets(
	ctx context.Context, m *plan.Manifest, departing []*plan.Object, claims sets.Set[object.Ref],
) map[object.Ref]plan.KeptSecret {
	decided := sets.New[object.Ref]()
	for _, o := range f.Desired {
		decided.Insert(o.Ref())
	}
	for _, o := range f.plan.Objects {
		if o.Ownership.IsReturned || (f.Policy.Restores && plan.IsKeptFor(o.Live, m.Name)) { // the undone run had taken it back
			decided.Delete(o.Ref)
		}
	}
	for _, o := range departing {
		decided.Insert(o.Ref)
	}
	namespaces := sets.New[string]()
	for claim := range claims {
		namespaces.Insert(claim.Namespace)
	}
	found := map[object.Ref]plan.KeptSecret{}
	for _, namespace := range sets.List(namespaces) {
		all, err := f.list(ctx, kinds.Secret, namespace)
		if err != nil { // they stay without the mark
			f.plan.Findings.Add(plan.NotChecked(plan.TypeDeletion,
				"not checked: which other Secrets stay with the PVCs in namespace %s, because they can't be listed", namespace))
		}
		for _, secret := range all {
			if !decided.Has(secret.ref) && secret.GetDeletionTimestamp() == nil && f.hasWritten(m, secret) {
				found[secret.ref] = plan.KeptSecret{Ref: secret.ref, UID: secret.GetUID()}
			}
		}
	}
	return found
}

// hasWritten reports whether a live Secret comes from the files or the hooks of a manifest.
func (c *check) hasWritten(m *plan.Manifest, secret member) bool {
	isOurs := func(entry metav1.ManagedFieldsEntry) bool {
		return entry.Manager == c.FieldManager && entry.Operation == metav1.ManagedFieldsOperationApply
	}
	if !slices.ContainsFunc(secret.GetManagedFields(), isOurs) {
		return false
	}
	if c.Selector != "" {
		selector, err := labels.Parse(c.Selector)
		return err == nil && selector.Matches(labels.Set(secret.GetLabels()))
	}
	isLabeled := m.Record != nil && secret.GetLabels()[state.PartOfLabel] == m.Record.ApplySetID()
	return isLabeled || strings.HasPrefix(secret.GetAnnotations()[helm.HookOfAnnotation], m.Name+"/")
}

// isKeptSecret reports whether an earlier run has kept an object for a manifest of this run.
func (c *check) isKeptSecret(secret member) bool {
	return slices.ContainsFunc(c.plan.Manifests, func(m plan.Manifest) bool { return plan.IsKeptFor(secret.Object, m.Name) })
}

func (c *check) describeKept(m *plan.Manifest, claims []object.Ref) plan.Finding {
	var secrets []object.Ref
	for _, secret := range m.KeptSecrets.Secrets {
		secrets = append(secrets, secret.Ref)
	}
	text := "the run keeps " + describeRefs("Secret", secrets) + " for the data in " + describeRefs("PVC", claims) +
		". The next installation of " + m.Name + " uses them"
	isRefused := func(o *plan.Object) bool { return o.Op.IsRefusal() && slices.Contains(m.KeptSecrets.Users, o.Ref) }
	if !slices.ContainsFunc(c.plan.Objects, isRefused) { // a PVC in use can't be deleted
		text += ". To delete them with the data: " + c.spellDeletions(m.Name, slices.Concat(claims, secrets))
	}
	return plan.Caution(plan.TypeDeletion, "%s", text).In(m.Name).About(slices.Concat(secrets, claims)...)
}

// describeRefs returns a text such as "PVCs shop/a, shop/b".
func describeRefs(noun string, refs []object.Ref) string {
	var names []string
	for _, ref := range refs {
		names = append(names, ref.Namespace+"/"+ref.Name)
	}
	if len(names) > 1 {
		noun += "s"
	}
	return noun + " " + wording.List(names, maxNames)
}

// spellDeletions returns a command for each namespace.
func (c *check) spellDeletions(manifest string, refs []object.Ref) string {
	byNamespace := map[string][]string{}
	for _, ref := range refs {
		resource := "secret/"
		if ref.GroupKind() == kinds.PersistentVolumeClaim {
			resource = "pvc/"
		}
		byNamespace[ref.Namespace] = append(byNamespace[ref.Namespace], resource+ref.Name)
	}
	var commands []string
	for _, namespace := range slices.Sorted(maps.Keys(byNamespace)) {
		arguments := slices.Concat([]string{"delete"}, byNamespace[namespace], []string{"-n", namespace})
		commands = append(commands, c.Commands[manifest].Builder.Kubectl(arguments...))
	}
	return strings.Join(commands, "; ")
}

// takeBackSecrets finds the desired Secrets that an earlier run has kept for their manifest.
func takeBackSecrets(ctx context.Context, c *check) {
	for _, o := range c.plan.Objects {
		if o.IsRemovedFromFiles() || o.Ref.GroupKind() != kinds.Secret || !plan.IsKeptFor(o.Live, o.Manifest) {
			continue
		}
		i := slices.IndexFunc(c.plan.Manifests, func(m plan.Manifest) bool { return m.Name == o.Manifest })
		kept := &c.plan.Manifests[i].KeptSecrets
		if o.Ownership.IsReturned || slices.ContainsFunc(kept.Secrets, func(s plan.KeptSecret) bool { return s.Ref == o.Ref }) {
			continue
		}
		kept.TakenBack = append(kept.TakenBack, o.Ref)
		c.NoteFoundClaims(ctx, c.plan, o)
	}
}

// NoteFoundClaims names the PVCs that a Secret was kept for, unless they are known to be deleted.
func (g Gate) NoteFoundClaims(ctx context.Context, run *plan.Plan, secret *plan.Object) {
	fates := newClaimFates(newCheck(ctx, g, &plan.Plan{}))
	claims := slice.Filter(readKeptClaims(secret.Live, secret.Manifest), func(claim object.Ref) bool { return fates.stays(ctx, claim) })
	if len(claims) > 0 {
		run.Findings.Add(plan.Caution(plan.TypeOwnership, "found %s of an earlier installation, so %s takes its Secrets back",
			describeRefs("PVC", claims), secret.Manifest).In(secret.Manifest).About(claims...))
	}
}
