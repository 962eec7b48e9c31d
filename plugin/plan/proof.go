package plan

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// VerdictCache remembers objects that were found to be unchanged; see package unchanged. Its
// proofs are those of Planner.Proof and begin with the input key.
type VerdictCache interface {
	Equal(uid, resourceVersion, proof string) bool
	Knows(uid, inputKey string) bool
	Remember(uid, resourceVersion, proof string)
}

// Proof returns a fingerprint of an up-to-date object. The record stores it so that later runs can
// skip the comparison. It covers inputKey and the live metadata. It is empty if the object differs,
// isn't ready, needs a dry-run, or has hidden differences, which every run must count.
func (p Planner) Proof(o *Object, live map[string]any) string {
	key := p.inputKey(o)
	if key == "" || o.again == nil || len(o.Hidden) > 0 || !o.again.proven && !asSent(o, live) {
		return ""
	}
	if state, _ := stateOf(o, live, p.Policy.Rules); state != stateOK {
		return "" // the next run must also see that it isn't ready
	}
	return key + stamp(live)
}

// asSent reports whether the live object has the sent values. It is false if the server or a
// webhook changed a value, or if only a dry-run could show that.
func asSent(o *Object, live map[string]any) bool {
	sent := comparable(o.Send)
	c := compare.Bodies(sent, sent, comparable(live), o.again.schema, !object.BuiltIn(o.Ref.Group), nil)
	return len(c.Findings) == 0 && !c.Suspect
}

// stamp is a fingerprint of metadata that writes change. It is needed because a cluster restored
// from a backup reuses resourceVersions. It omits annotations, which may be secret.
func stamp(live map[string]any) string {
	u := unstructured.Unstructured{Object: live}
	text := fmt.Appendf(nil, "%d %s\n", u.GetGeneration(), u.GetCreationTimestamp().UTC())
	managers, _, _ := unstructured.NestedFieldNoCopy(live, "metadata", "managedFields")
	list, _ := managers.([]any)
	for _, entry := range list {
		e, _ := entry.(map[string]any)
		text = fmt.Appendf(text, "%q %q %q %q\n", e["manager"], e["operation"], e["subresource"], e["time"])
	}
	sum := sha256.Sum256(text)
	return "-" + hex.EncodeToString(sum[:8])
}

// inputKey is a fingerprint of all inputs of a verdict except the live object: the desired content,
// the policy, the tool version and the circumstances. It is empty if an input is unknown.
func (p Planner) inputKey(o *Object) string {
	if o.ContentHash == "" || p.Circumstances == "" || o.again != nil && o.again.schemaUnknown {
		return ""
	}
	status, err := object.EncodeJSON(o.Desired.Body["status"]) // not part of the content hash
	if err != nil {
		return ""
	}
	text := fmt.Appendf(nil, "%s\n%s\n%s\n%s\n%s\n%s", o.ContentHash, status, o.Mapping.GVK, p.Policy.digest(), p.ToolVersion, p.Circumstances)
	if w := o.again; w != nil {
		text = fmt.Appendf(text, "\n%t\n%s", w.scaled, w.schemaVersion)
	}
	sum := sha256.Sum256(text)
	return hex.EncodeToString(sum[:16])
}

// noteSchema stores the schema version of a tracked custom resource, which affects its verdict.
// Built-in schemas only change with the server version.
func (p Planner) noteSchema(ctx context.Context, w *candidate, in Input) {
	if in.Record == nil || object.BuiltIn(w.out.Ref.Group) {
		return
	}
	version, err := p.Cluster.SchemaVersion(ctx, w.out.Mapping.GVK.GroupVersion())
	w.schemaVersion, w.schemaUnknown = version, err != nil
}

// digest changes whenever the policy may judge an object differently.
func (p Policy) digest() string {
	rules := ""
	if p.Rules != nil {
		rules = p.Rules.Digest()
	}
	return fmt.Sprintf("%s %t %t %t %v %s", p.FieldManager, p.ForceConflicts, p.AdoptApplied, p.DropKappLabels, p.Excluded, rules)
}

// Untouched reports whether the metadata shows no write since the object was recorded as unchanged.
// It ignores the current rules. It is false if the record has no proof. It is also false for custom
// resources, because their schema may have changed.
func Untouched(e state.Entry, meta *unstructured.Unstructured) bool {
	if meta == nil || meta.GetDeletionTimestamp() != nil || !object.BuiltIn(e.Key.Group) {
		return false
	}
	_, mark, proven := strings.Cut(e.InputKey, "-")
	return proven && e.ContentHash != "" && e.UID == string(meta.GetUID()) && e.ResourceVersion == meta.GetResourceVersion() && "-"+mark == stamp(meta.Object)
}

// provable reports whether the record or the cache saw the object unchanged for the same input.
// Metadata may then be enough. proven checks the live version.
func (p Planner) provable(w *candidate) bool {
	if p.Refresh || w.out.Op == OpError {
		return false
	}
	key := p.inputKey(w.out)
	if key == "" || !w.recorded || w.entry.UID == "" || w.entry.ContentHash != w.out.ContentHash || w.entry.Awaited {
		return false
	}
	if strings.HasPrefix(w.entry.InputKey, key) && !w.out.Mapping.HasStatus() {
		return true
	}
	return p.Verdicts != nil && p.Verdicts.Knows(w.entry.UID, key)
}

// proven reports whether the metadata shows that the object is unchanged. The UID, the
// resourceVersion and the input must match an earlier proof.
func (p Planner) proven(w *candidate, meta *unstructured.Unstructured) bool {
	if meta == nil || meta.GetDeletionTimestamp() != nil || p.Refresh {
		return false
	}
	key, uid, version := p.inputKey(w.out), string(meta.GetUID()), meta.GetResourceVersion()
	if key == "" || !w.recorded || w.entry.UID != uid || w.entry.ContentHash != w.out.ContentHash || w.entry.Awaited {
		return false
	}
	proof := key + stamp(meta.Object)
	if w.entry.InputKey == proof && w.entry.ResourceVersion == version {
		return true
	}
	return p.Verdicts != nil && p.Verdicts.Equal(uid, version, proof)
}

// remember notes an object that was found to be unchanged.
func (p Planner) remember(w *candidate) {
	o := w.out
	if p.Verdicts == nil || o.Op != OpNone || len(o.Hidden) > 0 || o.UID == "" || o.Unverified != "" || o.Err != nil {
		return
	}
	if state, _ := stateOf(o, o.Live, p.Policy.Rules); state != stateOK {
		return // the next run must also see that it isn't ready
	}
	if key := p.inputKey(o); key != "" {
		p.Verdicts.Remember(string(o.UID), o.ResourceVersion, key+stamp(o.Live))
	}
}
