package takeover

import (
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/openapi"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Hashed checks objects whose record has only a hash of the applied content. The original tool
// writes such records.
type Hashed struct {
	Reader Reader
	Hasher mask.Hasher
	// Manager is the field manager that the objects were applied with.
	Manager string
}

// IsUnchanged reports whether the live object is unchanged since the last apply. It compares the
// recorded hash with the fields that Manager and adopted managers own. A field changed by another
// manager has a new owner, so the hash differs. A mismatch doesn't prove drift, because the server
// normalises some values. reason then describes the known writes.
func (h Hashed) IsUnchanged(
	ctx context.Context, m cluster.Mapping, live *unstructured.Unstructured, e state.Entry,
) (same bool, reason string, err error) {
	if e.ContentHash == "" {
		return false, "an apply of the object started, but its result is unknown", nil
	}
	s, err := h.Reader.Schema(ctx, m.GVK)
	if err != nil {
		return false, "", fmt.Errorf("read the schema of kind %s: %w", m.GVK.Kind, err)
	}
	entries, err := compare.Owners(live.Object)
	if err != nil {
		return false, "", err
	}
	own := compare.Ownership{Manager: h.Manager, Adopted: IsEarlierTool, Entries: entries, Puts: m.SupportsOnlyPut()}
	for _, candidate := range rebuildObjects(s, live.Object, own, e.Key) {
		same, err := h.Hasher.Matches(candidate, e.ContentHash)
		if same && err == nil {
			return true, "", nil
		}
	}
	return false, "the record has only its hash; " + describeLaterWrites(own), nil
}

// rebuildObjects reconstructs the possible built objects from the owned fields.
func rebuildObjects(s *openapi.Schema, live map[string]any, own compare.Ownership, k state.Key) []map[string]any {
	set := own.OwnedOrAdopted()
	if set.Empty() {
		return nil
	}
	owned, _ := extract(s, compare.WithoutStatus(compare.Normalize(live)), set).(map[string]any)
	body := withKindAndName(owned, live)
	if len(fields.MapAt(body, "metadata", "labels")) == 0 { // we only own the ApplySet label
		body = fields.Remove(body, fieldpath.MakePathOrDie("metadata", "labels"))
	}
	if k.Namespace != "" && fields.MapAt(body, "metadata")["namespace"] == nil {
		body = fields.Set(body, fieldpath.MakePathOrDie("metadata", "namespace"), k.Namespace)
	}
	body["apiVersion"] = k.APIVersion()
	all := []map[string]any{body}
	text := withStringData(body)
	if text != nil {
		all = append(all, text)
	}
	return all
}

// withStringData returns a Secret with its values in stringData. It returns nil for other kinds and for
// empty or binary data.
func withStringData(body map[string]any) map[string]any {
	data, _ := body["data"].(map[string]any)
	if !object.IsSecret(body) || len(data) == 0 {
		return nil
	}
	texts := map[string]any{}
	for key, value := range data {
		text, _ := value.(string)
		raw, err := base64.StdEncoding.DecodeString(text)
		if err != nil || !utf8.Valid(raw) {
			return nil
		}
		texts[key] = string(raw)
	}
	out := fields.Copy(body)
	delete(out, "data")
	out["stringData"] = texts
	return out
}

// maxPaths limits the number of fields in a message.
const maxPaths = 3

// describeLaterWrites describes the managers that wrote the object after the last apply, and their fields.
func describeLaterWrites(o compare.Ownership) string {
	var last time.Time
	for _, e := range o.Entries {
		at := e.Author.Time
		if at != nil && (o.IsOurs(e.Author) || o.Adopted(e.Author)) && at.After(last) {
			last = *at
		}
	}
	var parts []string
	for _, e := range o.Entries {
		at := e.Author.Time
		if o.IsOurs(e.Author) || o.Adopted(e.Author) || e.Author.Subresource != "" || at == nil || at.Before(last) {
			continue
		}
		parts = append(parts, fmt.Sprintf("%s, last write %s: %s",
			e.Author.Manager, at.Format(time.RFC3339), listSomePaths(e.Fields)))
	}
	switch {
	case last.IsZero():
		return "the object has no sign of an apply by this field manager"
	case len(parts) == 0:
		return "no other manager is known to have written it since " + last.Format(time.RFC3339)
	default:
		return "later written by " + strings.Join(parts, "; ")
	}
}

// listSomePaths names the first leaves of a set.
func listSomePaths(set *fieldpath.Set) string {
	var paths []string
	for p := range set.Leaves().All() {
		paths = append(paths, p.String())
	}
	slices.Sort(paths)
	return strings.Join(wording.Shorten(paths, maxPaths), ", ")
}
