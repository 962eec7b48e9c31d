package deletion

import (
	"regexp"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
)

// kustomizeHash ends the name of a Secret from a secretGenerator. Its values come from the user, so a change is deliberate.
var kustomizeHash = regexp.MustCompile(`-[2456789bcdfghkmt]{10}$`)

// rename tells which secret values a manifest loses when it passes a PVC on to another workload. A chart may generate a
// new password under the new name, while the data still needs the old one.
type rename struct {
	// readers has the departing workloads that read each Secret.
	readers map[object.Ref][]reader
	// values has those of the desired Secrets, in base64.
	values       sets.Set[string]
	isKustomized bool
}

type reader struct {
	pod        map[string]any
	references []links.Link
}

func (c *check) newRename(manifest string, departing []*plan.Object) rename {
	r := rename{readers: map[object.Ref][]reader{}, values: sets.New[string]()}
	for _, o := range departing {
		for target, references := range links.GroupSettings(o.Ref, o.Live) {
			r.readers[target] = append(r.readers[target], reader{pod: kinds.PodSpec(o.Ref, o.Live), references: references})
		}
	}
	for _, o := range c.plan.Objects {
		if o.Manifest != manifest || o.Ref.GroupKind() != kinds.Secret || o.IsRemovedFromFiles() {
			continue
		}
		r.isKustomized = r.isKustomized || kustomizeHash.MatchString(o.Ref.Name)
		data := fields.MapAt(object.FoldStringData(o.Desired.Body), "data")
		for key := range data {
			r.values.Insert(fields.TextAt(data, key))
		}
	}
	return r
}

// losesValues reports whether a departing workload reads a value of a Secret that no desired Secret has.
func (r rename) losesValues(secret *plan.Object) bool {
	if r.isKustomized && kustomizeHash.MatchString(secret.Ref.Name) {
		return false
	}
	for _, workload := range r.readers[secret.Ref] {
		if secret.HasOnlyMetadata() { // the values are unknown
			return true
		}
		for key := range links.FindKeysRead(workload.pod, workload.references, links.ListKeys(secret.Live)) {
			value := fields.TextAt(secret.Live, "data", key)
			if value != "" && !r.values.Has(value) {
				return true
			}
		}
	}
	return false
}
