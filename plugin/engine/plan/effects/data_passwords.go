package effects

import (
	"context"
	"maps"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// findReplacedPasswords reports the Secrets that have stayed with a PVC, and whose values a new installation replaces.
// The data on that PVC only knows the earlier password.
func findReplacedPasswords(ctx context.Context, cv *clusterView) (out []finding) {
	listCertificates := sync.OnceValue(cv.listCertificates)
	for _, c := range cv.ListChanges() {
		if c.Op != plan.OpCreate || !kinds.IsWorkload(c.Ref) || len(kinds.ListClaimUses(c.Ref, c.After)) == 0 {
			continue
		}
		settings := links.GroupSettings(c.Ref, c.After)
		for _, ref := range slices.SortedFunc(maps.Keys(settings), object.CompareRefs) {
			live, desired, err := cv.findSecretWrite(ctx, ref)
			if err != nil {
				out = append(out, notChecked(ref, "a replaced password", err))
			}
			if !plan.IsKeptFor(live, c.Manifest) {
				continue
			}
			replaced := listReplacedPasswords(live, desired, listCertificates())
			keys := links.FindKeysRead(kinds.PodSpec(c.Ref, c.After), settings[ref], replaced)
			out = append(out, cv.checkKeptClaims(ctx, c, live, sets.List(keys))...)
		}
	}
	return out
}

// findSecretWrite returns both versions of a Secret that the run writes, as an object or as a hook. Otherwise they are nil.
func (cv *clusterView) findSecretWrite(ctx context.Context, ref object.Ref) (live, desired map[string]any, err error) {
	change := cv.FindChange(ref)
	switch {
	case ref.GroupKind() != kinds.Secret:
		return nil, nil, nil
	case change != nil:
		return change.Before, change.After, nil
	case cv.hooks[ref] != nil:
		live, err = cv.FindLive(ctx, ref)
		return live, object.FoldStringData(cv.hooks[ref]), err
	}
	return nil, nil, nil
}

func (cv *clusterView) listCertificates() (all object.Certificates) {
	for _, c := range cv.ListChangesOf(kinds.Secret, "") {
		all.Add(c.After)
	}
	for _, hook := range cv.hooks {
		all.Add(hook)
	}
	return all
}

// listReplacedPasswords returns the keys of a Secret that lose their live values, except certificates, their keys, and salted hashes.
func listReplacedPasswords(live, desired map[string]any, certificates object.Certificates) sets.Set[string] {
	isOfTLS := fields.TextAt(desired, "type") == string(corev1.SecretTypeTLS)
	keys := slice.Filter(fields.SortedKeys(fields.MapAt(desired, "data")), func(key string) bool {
		earlier := fields.TextAt(live, "data", key)
		next := fields.TextAt(desired, "data", key)
		isCertificate := certificates.Has(next) || (isOfTLS && (key == corev1.TLSCertKey || key == corev1.TLSPrivateKeyKey))
		return earlier != "" && next != earlier && !isCertificate && !object.AreSaltedHashes(earlier, next)
	})
	return sets.New(keys...)
}

// checkKeptClaims warns if a workload gets one of the PVCs that a Secret has stayed for. keys are the replaced ones that it reads.
func (cv *clusterView) checkKeptClaims(ctx context.Context, workload *view.Change, secret map[string]any, keys []string) []finding {
	if len(keys) == 0 {
		return nil
	}
	ref := object.RefOf(secret)
	kept := sets.New(plan.ReadKeptMark(secret).Claims...)
	for _, use := range kinds.ListClaimUses(workload.Ref, workload.After) {
		claim := kinds.NewClaimRef(workload.Ref.Namespace, use.Name)
		if !kept.Has(claim) {
			continue
		}
		live, err := cv.FindBefore(ctx, claim)
		if err != nil {
			return []finding{notChecked(ref, "a replaced password", err)}
		}
		if kinds.IsBound(live) && fields.TextAt(live, "metadata", "deletionTimestamp") == "" {
			return []finding{warn(ref, "loses its live %s, which %s needs for its earlier data in PVC %s. "+
				"To keep the data, use the live value. To start without it, first delete that PVC",
				wording.List(keys, maxNames), workload.Ref.Brief(), use.Name)}
		}
	}
	return nil
}
