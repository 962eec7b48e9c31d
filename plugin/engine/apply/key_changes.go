package apply

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// listKeyChanges returns the recorded changes of a ConfigMap or Secret, with those of this write. rec may be nil.
func listKeyChanges(rec *state.Record, hasher mask.Hasher, o *plan.Object, written *unstructured.Unstructured) state.KeyChanges {
	if rec == nil || (o.Ref.GroupKind() != kinds.ConfigMap && o.Ref.GroupKind() != kinds.Secret) {
		return nil
	}
	earlier, _ := rec.Find(o.Ref)
	if o.Live == nil || !o.Op.Writes() {
		return earlier.KeyChanges
	}
	before, beforeErr := hasher.Keyed(o.Live)
	after, afterErr := hasher.Keyed(written.Object)
	if beforeErr != nil || afterErr != nil { // without the hash key, the record has no body either
		return earlier.KeyChanges
	}
	var added state.KeyChanges
	at := findLastWrite(written)
	for _, key := range sets.List(links.FindChangedKeys(o.Live, written.Object)) {
		added = append(added, state.KeyChange{Key: key, Time: at, Before: fingerprintKey(before, key), After: fingerprintKey(after, key)})
	}
	return earlier.KeyChanges.With(added)
}

func fingerprintKey(keyed map[string]any, key string) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%#v", links.ReadKey(keyed, key)))
	return hex.EncodeToString(sum[:6])
}

func findLastWrite(u *unstructured.Unstructured) time.Time {
	last := u.GetCreationTimestamp().Time
	for _, e := range u.GetManagedFields() {
		if e.Time != nil && e.Time.After(last) {
			last = e.Time.Time
		}
	}
	return last.UTC()
}
