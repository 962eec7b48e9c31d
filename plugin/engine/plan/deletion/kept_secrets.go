package deletion

import (
	"context"
	"maps"
	"slices"
	"strings"
	"sync"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"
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
	left := f.listDepartingClaims(ctx, m)
	var passedOn []object.Ref
	for _, o := range departing {
		claims := f.listStayingClaims(ctx, o)
		for _, claim := range claims {
			if f.isPassedOn(claim, o) {
				passedOn = append(passedOn, claim)
			} else {
				left = append(left, claim)
			}
		}
		if len(claims) > 0 && o.UID != "" && o.Ref.GroupKind() != kinds.PersistentVolumeClaim {
			kept.Users = append(kept.Users, o.Ref)
		}
	}
	left = sortClaims(left)
	readLosses := sync.OnceValue(func() *valueLosses { return f.newValueLosses(m.Name, departing) })
	for _, o := range slice.Filter(departing, f.mayHavePassword) {
		claims := slices.Clone(left)
		for _, reader := range readLosses().listLosingReaders(o) {
			if reader.IsRemovedFromFiles() {
				claims = append(claims, passedOn...)
			} else {
				claims = append(claims, f.listStayingClaims(ctx, reader)...)
			}
		}
		secret := f.newKeptSecret(ctx, m, o.Ref, o.Live, claims)
		if len(secret.Claims) > 0 {
			spared = append(spared, o)
			kept.Secrets = append(kept.Secrets, secret)
			kept.Keys = append(kept.Keys, o.Key)
		}
	}
	if len(left) > 0 {
		for _, other := range f.findOtherSecrets(ctx, m, departing, left) {
			kept.Secrets = append(kept.Secrets, f.newKeptSecret(ctx, m, other.ref, other.Object, left))
		}
	}
	f.markDesiredSecrets(ctx, m, left)
	if len(kept.Secrets) > 0 {
		slices.SortFunc(kept.Secrets, func(a, b plan.KeptSecret) int { return object.CompareRefs(a.Ref, b.Ref) })
		kept.Note = f.describeKept(m)
		f.plan.Remarks.Add(kept.Note)
	}
	return spared
}

// newKeptSecret adds PVCs to those that a live Secret was kept for, and that still stay.
func (f *claimFates) newKeptSecret(
	ctx context.Context, m *plan.Manifest, ref object.Ref, live map[string]any, added []object.Ref,
) plan.KeptSecret {
	claims := sortClaims(slices.Concat(added, f.listMarkedClaims(ctx, m.Name, live)))
	return plan.KeptSecret{
		Ref:    ref,
		UID:    types.UID(fields.TextAt(live, "metadata", "uid")),
		Claims: claims[:min(len(claims), maxMarkedClaims)],
	}
}

func sortClaims(claims []object.Ref) []object.Ref {
	return slices.Compact(slices.SortedFunc(slices.Values(claims), object.CompareRefs))
}

// markDesiredSecrets covers the Secrets that leave the files later than the workload. That later run can't see the
// workload any more. A PVC that another workload of the manifest uses needs no mark until that one leaves.
func (f *claimFates) markDesiredSecrets(ctx context.Context, m *plan.Manifest, left []object.Ref) {
	unused := slice.Reject(left, func(claim object.Ref) bool { return f.isUsed(m.Name, claim) })
	if len(unused) == 0 {
		return
	}
	kept := &m.KeptSecrets
	for _, o := range slices.Concat(f.plan.Objects, f.plan.Omitted) {
		isDesired := o.Manifest == m.Name && o.Live != nil && !o.IsRemovedFromFiles()
		if isDesired && mayOpenData(o.Ref, o.Desired.Body) && isOwn(m, o) && !hasSecret(kept.Secrets, o.Ref) {
			kept.Desired = append(kept.Desired, f.newKeptSecret(ctx, m, o.Ref, o.Live, unused))
		}
	}
}

// isOwn reports whether a desired object is in the record, or the run puts it there.
func isOwn(m *plan.Manifest, o *plan.Object) bool {
	return !o.Strategy.Exists && (isRecorded(m, o.Ref) || o.Op == plan.OpNone || o.Op.Writes())
}

func isRecorded(m *plan.Manifest, ref object.Ref) bool {
	if m.Record == nil {
		return false
	}
	_, isFound := m.Record.Find(ref)
	return isFound
}

func hasSecret(secrets []plan.KeptSecret, ref object.Ref) bool {
	return slices.ContainsFunc(secrets, func(s plan.KeptSecret) bool { return s.Ref == ref })
}

// listMarkedClaims returns the PVCs that a Secret was kept for, unless they are known to be deleted.
func (f *claimFates) listMarkedClaims(ctx context.Context, manifest string, secret map[string]any) []object.Ref {
	if !plan.IsKeptFor(secret, manifest) {
		return nil
	}
	return slice.Filter(plan.ReadKeptMark(secret).Claims, func(claim object.Ref) bool { return f.stays(ctx, claim) })
}

// mayHavePassword reports whether an operation deletes a Secret that could stay, and that the data may need.
func (f *claimFates) mayHavePassword(o *plan.Object) bool {
	return o.Op == plan.OpDelete && mayOpenData(o.Ref, o.Live) && !f.deletedNamespaces[o.Ref.Namespace]
}

func mayOpenData(ref object.Ref, body map[string]any) bool {
	opensNoData := []corev1.SecretType{corev1.SecretTypeDockerConfigJson, corev1.SecretTypeDockercfg, corev1.SecretTypeServiceAccountToken}
	return ref.GroupKind() == kinds.Secret && !slices.Contains(opensNoData, corev1.SecretType(fields.TextAt(body, "type")))
}

// findOtherSecrets returns the Secrets of a manifest that stay anyway, and that its files don't have as objects. Those
// of hooks and those with a keep mark are examples. It looks in the namespaces of the PVCs.
func (f *claimFates) findOtherSecrets(
	ctx context.Context, m *plan.Manifest, departing []*plan.Object, claims []object.Ref,
) (found []member) {
	decided := sets.New[object.Ref]()
	for _, o := range f.Desired {
		decided.Insert(o.Ref())
	}
	for _, o := range f.plan.Objects {
		if o.Ownership.IsReturned || (f.Policy.KeepsMarkedSecrets && plan.IsKeptFor(o.Live, m.Name)) {
			decided.Delete(o.Ref)
		}
	}
	for _, o := range departing {
		decided.Insert(o.Ref)
	}
	namespaces := sets.New[string]()
	for _, claim := range claims {
		namespaces.Insert(claim.Namespace)
	}
	for _, namespace := range sets.List(namespaces) {
		all, err := f.list(ctx, kinds.Secret, namespace)
		if err != nil { // they stay without the mark
			f.plan.Remarks.Add(plan.NotChecked(plan.TypeDeletion,
				"not checked: which other Secrets stay with the PVCs in namespace %s, because they can't be listed", namespace))
		}
		for _, secret := range all {
			if !decided.Has(secret.ref) && secret.GetDeletionTimestamp() == nil && f.hasWritten(m, secret) {
				found = append(found, secret)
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

func (f *claimFates) describeKept(m *plan.Manifest) plan.Finding {
	secrets, claims := listRefs(m.KeptSecrets.Secrets)
	text := "the run keeps " + describeRefs("Secret", secrets) + " for the data in " + describeRefs("PVC", claims)
	hasUsedClaim := func(secret plan.KeptSecret) bool {
		return slices.ContainsFunc(secret.Claims, func(claim object.Ref) bool { return f.isUsed(m.Name, claim) })
	}
	idleSecrets, idleClaims := listRefs(slice.Reject(m.KeptSecrets.Secrets, hasUsedClaim))
	if len(idleSecrets) > 0 {
		text += ". The next installation of " + m.Name + " uses them"
	}
	isRefused := func(o *plan.Object) bool { return o.Op.IsRefusal() && slices.Contains(m.KeptSecrets.Users, o.Ref) }
	if len(idleSecrets) > 0 && !slices.ContainsFunc(f.plan.Objects, isRefused) { // a PVC in use can't be deleted
		text += ". To delete them with the data: " + f.spellDeletions(m.Name, slices.Concat(idleClaims, idleSecrets))
	}
	if replaced, _ := listRefs(slice.Filter(m.KeptSecrets.Secrets, hasUsedClaim)); len(replaced) > 0 {
		text += ". A workload still uses that data, and may need the old values. If it doesn't: " + f.spellDeletions(m.Name, replaced)
	}
	return plan.Caution(plan.TypeDeletion, "%s", text).In(m.Name).About(slices.Concat(secrets, claims)...)
}

func listRefs(kept []plan.KeptSecret) (secrets, claims []object.Ref) {
	all := sets.New[object.Ref]()
	for _, secret := range kept {
		secrets = append(secrets, secret.Ref)
		all.Insert(secret.Claims...)
	}
	return secrets, sortClaims(all.UnsortedList())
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

// takeBackSecrets finds the desired Secrets whose marks are no longer needed, since each of their PVCs is deleted or
// has a workload again.
func takeBackSecrets(ctx context.Context, c *check) {
	readFates := sync.OnceValue(func() *claimFates { return newClaimFates(c) })
	for _, o := range c.plan.Objects {
		if o.IsRemovedFromFiles() || o.Ref.GroupKind() != kinds.Secret || !plan.IsKeptFor(o.Live, o.Manifest) {
			continue
		}
		i := slices.IndexFunc(c.plan.Manifests, func(m plan.Manifest) bool { return m.Name == o.Manifest })
		m := &c.plan.Manifests[i]
		if o.Ownership.IsReturned || hasSecret(m.KeptSecrets.ListMarked(), o.Ref) {
			continue
		}
		fates := readFates()
		claims := fates.listMarkedClaims(ctx, m.Name, o.Live)
		needsMark := slices.ContainsFunc(claims, func(claim object.Ref) bool { return !fates.isUsed(m.Name, claim) })
		if !needsMark {
			m.KeptSecrets.TakenBack = append(m.KeptSecrets.TakenBack, o.Ref)
		}
		if !needsMark || !isRecorded(m, o.Ref) {
			c.plan.Remarks.Add(noteFoundClaims(m.Name, claims)...)
		}
	}
}

// NoteFoundClaims names the PVCs that a Secret was kept for, unless they are known to be deleted.
func (g Gate) NoteFoundClaims(ctx context.Context, secret *plan.Object) plan.Findings {
	fates := newClaimFates(newCheck(ctx, g, &plan.Plan{}))
	return noteFoundClaims(secret.Manifest, fates.listMarkedClaims(ctx, secret.Manifest, secret.Live))
}

func noteFoundClaims(manifest string, claims []object.Ref) (notes plan.Findings) {
	if len(claims) > 0 {
		notes.Add(plan.Caution(plan.TypeOwnership, "found %s of an earlier installation, so %s takes its Secrets back",
			describeRefs("PVC", claims), manifest).In(manifest).About(claims...))
	}
	return notes
}
