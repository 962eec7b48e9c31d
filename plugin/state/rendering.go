package state

import (
	"encoding/base64"
	"encoding/json"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// renderingsDataKey is the data key with Renderings. It is in the first Secret with bodies, since
// Inputs could confirm a guessed secret value.
const renderingsDataKey = "releases"

// Rendering describes how the chart of a release was rendered for the last apply.
type Rendering struct {
	Release   string `json:"release"`
	Namespace string `json:"namespace,omitempty"`
	// Revision is 1 for an installation and higher for an upgrade.
	Revision int `json:"revision"`
	// Inputs is a hash of the chart and its values.
	Inputs string `json:"inputs"`
	// EmptyFiles are the names of the manifest's values files that had no content.
	EmptyFiles []string `json:"emptyFiles,omitempty"`
}

// Rendering returns how a release was rendered. ok is false if that isn't recorded.
func (r *Record) Rendering(release, namespace string) (last Rendering, ok bool) {
	i := slices.IndexFunc(r.Renderings, func(x Rendering) bool { return x.Release == release && x.Namespace == namespace })
	if i < 0 {
		return Rendering{}, false
	}
	return r.Renderings[i], true
}

// renderings reads the data key. A damaged one counts as missing.
func renderings(first *unstructured.Unstructured) []Rendering {
	text, _, _ := unstructured.NestedString(first.Object, "data", renderingsDataKey)
	plain, err := base64.StdEncoding.DecodeString(text)
	if err != nil {
		return nil
	}
	var out []Rendering
	if json.Unmarshal(plain, &out) != nil {
		return nil
	}
	return out
}

// encodeRenderings returns the value of the data key.
func encodeRenderings(list []Rendering) string {
	text, _ := json.Marshal(list) // strings and numbers always encode
	return base64.StdEncoding.EncodeToString(text)
}

// currentRenderings returns the renderings of this run, or the recorded ones.
func (s *Session) currentRenderings() []Rendering {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.info.Renderings != nil {
		return s.info.Renderings
	}
	return s.record.Renderings
}

func (r Rendering) equal(other Rendering) bool { return reflect.DeepEqual(r, other) }
