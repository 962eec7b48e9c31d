package state

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"encoding/json"
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// renderingsDataKey is the data key with Renderings. It is in the first Secret with bodies, since
// Inputs could confirm a guessed secret value.
const renderingsDataKey = "releases"

// Rendering describes how the chart of a release was rendered for the last apply.
type Rendering struct {
	Release   string `json:"release"`
	Namespace string `json:"namespace,omitempty"`
	// Chart and Version are empty if they are unknown, as in formats 2 and 3.
	Chart   string `json:"chart,omitempty"`
	Version string `json:"version,omitempty"`
	// Revision is 1 for an installation and higher for an upgrade.
	Revision int `json:"revision"`
	// Inputs is a hash of the chart and its values.
	Inputs string `json:"inputs"`
	// EmptyFiles are the names of the manifest's values files that had no content.
	EmptyFiles []string `json:"emptyFiles,omitempty"`
	// Hooks describes the hooks at the last successful apply. It is nil if they are unknown, as in
	// format 2.
	Hooks *HookHashes `json:"hooks,omitempty"`
	// HookBodies has a result of PackHook for each hook of that apply. It is optional in format 5. A run
	// keeps the recorded ones with nil, and removes them with an empty list.
	HookBodies [][]byte `json:"hookBodies,omitempty"`
	// Overrides is nil if no flag has set a value, or if the values are unknown. It is optional in format 5.
	Overrides *OverrideHashes `json:"overrides,omitempty"`
	// UnusedValues has a result of HashUnusedValue for each key without an effect. It is optional in format 5.
	UnusedValues []string `json:"unusedValues,omitempty"`
	// IsBorrowed is set if format 3 has replaced the rendering by that of another environment. It then
	// doesn't show whether hooks have changed.
	IsBorrowed bool `json:"borrowed,omitempty"`
}

// HashUnusedValue identifies the note about a key, which has no value.
func HashUnusedValue(note string) string {
	sum := sha256.Sum256([]byte(note))
	return hex.EncodeToString(sum[:4])
}

// storedRendering has the environment of a Rendering if several records share the Secret.
type storedRendering struct {
	Rendering
	Owner *string `json:"owner,omitempty"`
}

// HookHashes has keyed hashes of the hooks of a release. It is empty for a release without hooks.
type HookHashes struct {
	// KeyID identifies the key of the hashes.
	KeyID  string   `json:"keyID,omitempty"`
	Hashes []string `json:"hashes,omitempty"`
}

// OverrideHashes has keyed hashes of the values that --values, --set and its variants have given a release.
type OverrideHashes struct {
	// KeyID identifies the key of the hashes.
	KeyID string `json:"keyID"`
	// Hashes maps the name of an override, such as "--values hotfix.yaml", to the hash for each of its keys.
	Hashes map[string]map[string]string `json:"hashes"`
	// OfFiles has, for each key of --set and its variants, the hash of its value in the files. It is optional in format 5.
	OfFiles map[string]string `json:"ofFiles,omitempty"`
}

func (h *OverrideHashes) add(more *OverrideHashes) {
	maps.Copy(h.Hashes, more.Hashes)
	if h.OfFiles == nil {
		h.OfFiles = maps.Clone(more.OfFiles)
	}
	maps.Copy(h.OfFiles, more.OfFiles)
}

// Rendering returns how a release was rendered. ok is false if that isn't recorded.
func (r *Record) Rendering(release, namespace string) (last Rendering, ok bool) {
	i := slices.IndexFunc(r.Renderings, func(x Rendering) bool {
		return x.Release == release && cmp.Or(x.Namespace, r.DefaultNamespace) == cmp.Or(namespace, r.DefaultNamespace)
	})
	if i < 0 {
		return Rendering{}, false
	}
	return r.Renderings[i], true
}

// AddOverrides returns the renderings of the record, with the overrides of newer renderings added.
func (r *Record) AddOverrides(newer []Rendering) []Rendering {
	out := slices.Clone(r.Renderings)
	others := Record{Renderings: newer, DefaultNamespace: r.DefaultNamespace}
	for i, own := range out {
		other, _ := others.Rendering(own.Release, own.Namespace)
		if other.Overrides == nil {
			continue
		}
		joined := &OverrideHashes{KeyID: other.Overrides.KeyID, Hashes: map[string]map[string]string{}}
		if own.Overrides != nil && own.Overrides.KeyID == joined.KeyID {
			joined.add(own.Overrides)
		}
		joined.add(other.Overrides)
		out[i].Overrides = joined
	}
	return out
}

// renderings reads the data key. A damaged one counts as missing.
func renderings(first *unstructured.Unstructured) []storedRendering {
	text, _, _ := unstructured.NestedString(first.Object, "data", renderingsDataKey)
	plain, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return nil
	}
	var out []storedRendering
	if json.Unmarshal(plain, &out) != nil {
		return nil
	}
	return out
}

// encodeRenderings returns the value of the data key.
func encodeRenderings(list []storedRendering) string {
	text, _ := json.Marshal(list) // strings and numbers always encode
	return base64.StdEncoding.EncodeToString(text)
}

// renderingsToSave returns the renderings of this run, or the recorded ones. Only a final save has the
// new hooks, since they may not have run before. The caller holds s.mu.
func (s *Session) renderingsToSave(final bool) []Rendering {
	if s.info.Renderings == nil {
		return s.record.Renderings
	}
	list := slices.Clone(s.info.Renderings)
	for i, r := range list {
		last, _ := s.record.Rendering(r.Release, r.Namespace)
		if !final {
			list[i].Hooks = last.Hooks
		}
		switch {
		case !final || r.HookBodies == nil:
			list[i].HookBodies = last.HookBodies
		case len(r.HookBodies) == 0:
			list[i].HookBodies = nil // as it is read back
		}
	}
	return list
}

// isSaved reports whether the cluster has these renderings. The caller holds s.mu.
func (s *Session) isSaved(list []Rendering) bool {
	return slices.EqualFunc(list, s.savedRenderings, func(a, b Rendering) bool { return reflect.DeepEqual(a, b) })
}

// KeepCommonHooks returns renderings that only claim the hooks that the others have too. It is for a run
// that returns to them without running hooks, after a run of the others.
func KeepCommonHooks(renderings, others []Rendering) []Rendering {
	out := slices.Clone(renderings)
	for i, r := range out {
		other, found := (&Record{Renderings: others}).Rendering(r.Release, r.Namespace)
		switch {
		case !found || other.IsBorrowed:
		case r.Hooks != nil && other.Hooks != nil:
			isReplaced := func(hash string) bool { return !slices.Contains(other.Hooks.Hashes, hash) }
			out[i].Hooks = &HookHashes{KeyID: r.Hooks.KeyID, Hashes: slice.Reject(r.Hooks.Hashes, isReplaced)}
		case r.Inputs != other.Inputs:
			out[i].Hooks = cmp.Or(other.Hooks, &HookHashes{})
		}
	}
	return out
}

// EndReleases records that the releases are uninstalled, although the record still has objects. It then
// looks like that of a manifest that was never applied completely. Save writes it with this result.
func (s *Session) EndReleases(result string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.info.Result = result
	s.info.Renderings = []Rendering{}
	s.info.DeleteHooks = []ReleaseHooks{}
	s.metadata = Metadata{}
	s.draft.first().remove(metadataKey)
	s.hasUnsavedFailure = true
	s.hasUnsavedBodies = true
}
