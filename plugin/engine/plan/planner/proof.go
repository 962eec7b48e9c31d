package planner

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/readiness"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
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
func newProof(s *subject, live map[string]any) string {
	if s.scaled && fields.Lookup(s.Desired.Body, replicasPath()).OK {
		return "" // IsUntouched wouldn't notice the removal of the autoscaler
	}
	key := inputKey(s)
	if key == "" || len(s.Hidden) > 0 {
		return ""
	}
	isUnchanged := s.skipsSchema && s.Op == plan.OpNone
	isProven := s.proven || isUnchanged || (hasSentValues(s, live) && !mayHaveAdded(s, live))
	if !isProven || !isReady(s, live) {
		return ""
	}
	return key + stamp(live, s.planner.Policy.Rules)
}

// rememberUnchanged caches an object that was compared and is unchanged.
func rememberUnchanged(s *subject) {
	cache := s.planner.Verdicts
	isVerifiedUnchanged := s.Op == plan.OpNone && len(s.Hidden) == 0 && s.UID != "" && s.DryRun.Unverified == ""
	if cache == nil || !isVerifiedUnchanged || !isReady(s, s.Live) {
		return
	}
	key := inputKey(s)
	if key != "" && !mayHaveAdded(s, s.Live) {
		cache.Remember(string(s.UID), s.ResourceVersion, key+stamp(s.Live, s.planner.Policy.Rules))
	}
}

// rememberProven caches the record's proof for a kind with a status. The next run then reads only metadata.
func rememberProven(s *subject) {
	cache := s.planner.Verdicts
	if cache != nil && s.Mapping.HasStatus() && !s.HasOnlyMetadata() {
		cache.Remember(string(s.UID), s.ResourceVersion, inputKey(s)+stamp(s.Live, s.planner.Policy.Rules))
	}
}

// isReady is needed for a proof, because the next run must see an object that isn't ready.
func isReady(s *subject, live map[string]any) bool {
	return s.Readiness(live, s.planner.Policy.Rules).State == readiness.Ready
}

// hasSentValues reports whether the live object has the sent values. It is false if the server or a
// webhook changed a value, or if only a dry-run could show that.
func hasSentValues(s *subject, live map[string]any) bool {
	sent := compare.Normalize(s.Request.Send)
	c := compare.Bodies(sent, sent, compare.Normalize(live), s.schema, !kinds.IsBuiltIn(s.Ref.Group), nil)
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
			// A stored proof that was made with other rules may hide fields of this manager.
			text = append(text, "by hand\n"...)
		}
	}
	sum := sha256.Sum256(text)
	return "-" + hex.EncodeToString(sum[:8])
}

// inputKey is a fingerprint of all inputs of a verdict except the live object: the desired content,
// the policy, the tool version and the cluster. It is empty if an input is unknown.
func inputKey(s *subject) string {
	p := s.planner
	if s.ContentHash == "" || p.ClusterFingerprint == "" || s.schemaUnknown {
		return ""
	}
	status, err := object.EncodeJSON(s.Desired.Body["status"]) // not part of the content hash
	if err != nil {
		return ""
	}
	sum := sha256.Sum256(fmt.Appendf(nil, "%s\n%s\n%s\n%s\n%s\n%s\n%t\n%s",
		s.ContentHash, status, s.Mapping.GVK, p.Policy.digest(), p.ToolVersion, p.ClusterFingerprint, s.scaled, s.schemaVersion))
	return hex.EncodeToString(sum[:16])
}

// readSchemaVersion stores the schema version of a tracked custom resource, which affects its
// verdict. Built-in schemas only change with the server version.
func readSchemaVersion(ctx context.Context, s *subject) {
	if s.tracked && !kinds.IsBuiltIn(s.Ref.Group) {
		version, err := s.planner.Cluster.SchemaVersion(ctx, s.Mapping.GVK.GroupVersion())
		s.schemaVersion = version
		s.schemaUnknown = err != nil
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
	return proven &&
		e.ContentHash != "" &&
		e.UID == string(meta.GetUID()) &&
		e.ResourceVersion == meta.GetResourceVersion() &&
		"-"+mark == stamp(meta.Object, c)
}

// provableKey returns the input key if the record has the same content and a proof may be used.
func provableKey(s *subject) string {
	matchesEntry := s.recorded && s.entry.UID != "" && s.entry.ContentHash == s.ContentHash
	if s.planner.Refresh || s.takesOver || s.Op == plan.OpError || !matchesEntry || s.entry.Awaited {
		return ""
	}
	return inputKey(s)
}

// hasEarlierProof reports whether the record or the cache saw the object unchanged for the same input.
func hasEarlierProof(s *subject) bool {
	key := provableKey(s)
	return key != "" && (strings.HasPrefix(s.entry.InputKey, key) || isCached(s, key))
}

// isProvable reports whether metadata will probably be enough. A status has often changed since the record was
// written. isProven checks the live version.
func isProvable(s *subject) bool {
	return hasEarlierProof(s) && (!s.Mapping.HasStatus() || isCached(s, provableKey(s)))
}

func isCached(s *subject, key string) bool {
	return s.planner.Verdicts != nil && s.planner.Verdicts.Knows(s.entry.UID, key)
}

// isProven reports whether the metadata shows that the object is unchanged. The UID, the
// resourceVersion and the input must match an earlier proof.
func isProven(s *subject, meta *unstructured.Unstructured) bool {
	if meta == nil || meta.GetDeletionTimestamp() != nil || s.entry.UID != string(meta.GetUID()) {
		return false
	}
	key := provableKey(s)
	if key == "" {
		return false
	}
	proof := key + stamp(meta.Object, s.planner.Policy.Rules)
	version := meta.GetResourceVersion()
	cache := s.planner.Verdicts
	return (s.entry.InputKey == proof && s.entry.ResourceVersion == version) ||
		(cache != nil && cache.Equal(s.entry.UID, version, proof))
}
