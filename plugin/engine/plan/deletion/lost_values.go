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

// valueLosses tells which secret values the workloads of a manifest lose with a Secret. A chart may generate a new
// password under a new name, while the data still needs the old one.
type valueLosses struct {
	// readers has the live workloads that stop reading each Secret.
	readers map[object.Ref][]reader
	// values has those of the desired Secrets, in base64.
	values       sets.Set[string]
	isKustomized bool
}

type reader struct {
	workload   *plan.Object
	references []links.Link
}

func (c *check) newValueLosses(manifest string, departing []*plan.Object) *valueLosses {
	l := &valueLosses{readers: map[object.Ref][]reader{}, values: sets.New[string]()}
	for _, o := range departing {
		l.addReader(o)
	}
	for _, o := range c.plan.Objects {
		switch {
		case o.Manifest != manifest || o.IsRemovedFromFiles():
		case o.Ref.GroupKind() == kinds.Secret:
			l.addValues(o)
		case o.Op.Writes() && kinds.FindWorkload(o.Ref.GroupKind()).RollsOut:
			l.addReader(o)
		}
	}
	return l
}

func (l *valueLosses) addReader(o *plan.Object) {
	stillRead := links.GroupSettings(o.Ref, o.Desired.Body)
	for target, references := range links.GroupSettings(o.Ref, o.Live) {
		if stillRead[target] == nil {
			l.readers[target] = append(l.readers[target], reader{workload: o, references: references})
		}
	}
}

func (l *valueLosses) addValues(secret *plan.Object) {
	l.isKustomized = l.isKustomized || kustomizeHash.MatchString(secret.Ref.Name)
	data := fields.MapAt(object.FoldStringData(secret.Desired.Body), "data")
	for key := range data {
		l.values.Insert(fields.TextAt(data, key))
	}
}

// listLosingReaders returns the workloads that read a value of a Secret which no desired Secret has.
func (l *valueLosses) listLosingReaders(secret *plan.Object) (workloads []*plan.Object) {
	if l.isKustomized && kustomizeHash.MatchString(secret.Ref.Name) {
		return nil
	}
	for _, r := range l.readers[secret.Ref] {
		if secret.HasOnlyMetadata() || l.losesValue(r, secret) { // an unknown value may be lost
			workloads = append(workloads, r.workload)
		}
	}
	return workloads
}

func (l *valueLosses) losesValue(r reader, secret *plan.Object) bool {
	pod := kinds.PodSpec(r.workload.Ref, r.workload.Live)
	for key := range links.FindKeysRead(pod, r.references, links.ListKeys(secret.Live)) {
		value := fields.TextAt(secret.Live, "data", key)
		if value != "" && !l.values.Has(value) {
			return true
		}
	}
	return false
}
