package planner

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// VerdictCache remembers objects that were found to be unchanged; see package unchanged. Its
// proofs are those of Result.Proof and begin with the input key.
type VerdictCache interface {
	Equal(uid, resourceVersion, proof string) bool
	Knows(uid, inputKey string) bool
	Remember(uid, resourceVersion, proof string)
}

// newProof returns the input key and a stamp of the live metadata, see Result.Proof.
func newProof(t *target, live map[string]any) string {
	if t.scaled && fields.Lookup(t.Desired.Body, replicasPath()).OK {
		return "" // IsUntouched wouldn't notice the removal of the autoscaler
	}
	key := inputKey(t)
	if key == "" || len(t.Hidden) > 0 || (!t.proven && (!hasSentValues(t, live) || mayHaveAdded(t, live))) || !isReady(t, live) {
		return ""
	}
	return key + stamp(live, t.planner.Policy.Rules)
}

// rememberUnchanged caches an object that was compared and is unchanged.
func rememberUnchanged(t *target) {
	cache := t.planner.Verdicts
	if cache == nil || t.Op != plan.OpNone || len(t.Hidden) > 0 || t.UID == "" || t.Unverified != "" || !isReady(t, t.Live) {
		return
	}
	key := inputKey(t)
	if key != "" && !mayHaveAdded(t, t.Live) {
		cache.Remember(string(t.UID), t.ResourceVersion, key+stamp(t.Live, t.planner.Policy.Rules))
	}
}

// rememberProven caches the record's proof for a kind with a status. The next run then reads only metadata.
func rememberProven(t *target) {
	cache := t.planner.Verdicts
	if cache != nil && t.Mapping.HasStatus() && !t.HasOnlyMetadata() {
		cache.Remember(string(t.UID), t.ResourceVersion, inputKey(t)+stamp(t.Live, t.planner.Policy.Rules))
	}
}

// isReady is needed for a proof, because the next run must see an object that isn't ready.
func isReady(t *target, live map[string]any) bool {
	return t.Readiness(live, t.planner.Policy.Rules).State == readiness.Ready
}

// hasSentValues reports whether the live object has the sent values. It is false if the server or a
// webhook changed a value, or if only a dry-run could show that.
func hasSentValues(t *target, live map[string]any) bool {
	sent := compare.Normalize(t.Send)
	c := compare.Bodies(sent, sent, compare.Normalize(live), t.schema, !kinds.IsBuiltIn(t.Ref.Group), nil)
	return len(c.Findings) == 0 && !c.Suspect
}

// proofVersion changes if the comparison finds differences that earlier proofs have missed.
const proofVersion = 2

// stamp is a fingerprint of metadata that writes change. It is needed because a cluster restored
// from a backup reuses resourceVersions. It omits annotations, which may be secret.
func stamp(live map[string]any, c *rules.Config) string {
	u := unstructured.Unstructured{Object: live}
	text := fmt.Appendf(nil, "%d %d %s\n", proofVersion, u.GetGeneration(), u.GetCreationTimestamp().UTC())
	managers, _, _ := unstructured.NestedFieldNoCopy(live, "metadata", "managedFields")
	list, _ := managers.([]any)
	for _, entry := range list {
		e, _ := entry.(map[string]any)
		text = fmt.Appendf(text, "%q %q %q %q\n", e["manager"], e["operation"], e["subresource"], e["time"])
		if c.IsByHand(fields.TextAt(e, "manager"), fields.TextAt(e, "operation")) {
			// A proof of an older version, or with other rules, may hide fields of this manager.
			text = append(text, "by hand\n"...)
		}
	}
	sum := sha256.Sum256(text)
	return "-" + hex.EncodeToString(sum[:8])
}

// inputKey is a fingerprint of all inputs of a verdict except the live object: the desired content,
// the policy, the tool version and the cluster. It is empty if an input is unknown.
func inputKey(t *target) string {
	p := t.planner
	if t.ContentHash == "" || p.ClusterFingerprint == "" || t.schemaUnknown {
		return ""
	}
	status, err := object.EncodeJSON(t.Desired.Body["status"]) // not part of the content hash
	if err != nil {
		return ""
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%s\n%s\n%s\n%s\n%s\n%s\n%t\n%s",
		t.ContentHash, status, t.Mapping.GVK, p.Policy.digest(), p.ToolVersion, p.ClusterFingerprint, t.scaled, t.schemaVersion))
	return hex.EncodeToString(sum[:16])
}

// readSchemaVersion stores the schema version of a tracked custom resource, which affects its
// verdict. Built-in schemas only change with the server version.
func readSchemaVersion(ctx context.Context, t *target) {
	if t.tracked && !kinds.IsBuiltIn(t.Ref.Group) {
		version, err := t.planner.Cluster.SchemaVersion(ctx, t.Mapping.GVK.GroupVersion())
		t.schemaVersion = version
		t.schemaUnknown = err != nil
	}
}

// IsUntouched reports whether the metadata shows no write since the object was recorded as unchanged.
// Of the rules, it only uses the names of people's tools. It is false if the record has no proof.
// It is also false for custom resources, because their schema may have changed.
func IsUntouched(e state.Entry, meta *unstructured.Unstructured, c *rules.Config) bool {
	if meta == nil || meta.GetDeletionTimestamp() != nil || !kinds.IsBuiltIn(e.Key.Group) {
		return false
	}
	_, mark, proven := strings.Cut(e.InputKey, "-")
	return proven && e.ContentHash != "" && e.UID == string(meta.GetUID()) && e.ResourceVersion == meta.GetResourceVersion() && "-"+mark == stamp(meta.Object, c)
}

// provableKey returns the input key if the record has the same content and a proof may be used.
func provableKey(t *target) string {
	if t.planner.Refresh || t.Op == plan.OpError || !t.recorded || t.entry.UID == "" || t.entry.ContentHash != t.ContentHash || t.entry.Awaited {
		return ""
	}
	return inputKey(t)
}

// hasEarlierProof reports whether the record or the cache saw the object unchanged for the same input.
func hasEarlierProof(t *target) bool {
	key := provableKey(t)
	return key != "" && (strings.HasPrefix(t.entry.InputKey, key) || isCached(t, key))
}

// isProvable reports whether metadata will probably be enough. A status has often changed since the record was
// written. isProven checks the live version.
func isProvable(t *target) bool {
	return hasEarlierProof(t) && (!t.Mapping.HasStatus() || isCached(t, provableKey(t)))
}

func isCached(t *target, key string) bool {
	return t.planner.Verdicts != nil && t.planner.Verdicts.Knows(t.entry.UID, key)
}

// isProven reports whether the metadata shows that the object is unchanged. The UID, the
// resourceVersion and the input must match an earlier proof.
func isProven(t *target, meta *unstructured.Unstructured) bool {
	if meta == nil || meta.GetDeletionTimestamp() != nil || t.entry.UID != string(meta.GetUID()) {
		return false
	}
	key := provableKey(t)
	if key == "" {
		return false
	}
	proof := key + stamp(meta.Object, t.planner.Policy.Rules)
	version := meta.GetResourceVersion()
	cache := t.planner.Verdicts
	return (t.entry.InputKey == proof && t.entry.ResourceVersion == version) || (cache != nil && cache.Equal(t.entry.UID, version, proof))
}
