package rollback

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// newKindEntries returns an entry for each word KIND.GROUP. Its name is that of the manifest.
func newKindEntries(manifest, words string) (entries []state.Entry) {
	for word := range strings.FieldsSeq(words) {
		kind, group, _ := strings.Cut(word, ".")
		entries = append(entries, state.Entry{Key: state.Key{Manifest: manifest, Group: group, Version: "v1", Kind: kind, Name: manifest}})
	}
	return entries
}

func TestDataKeepsTheNewObjectsOfItsManifest(t *testing.T) {
	for name, c := range map[string]struct{ earlier, added, spared string }{
		"plain objects":     {added: "Service ConfigMap Deployment.apps"},
		"a Secret":          {added: "Service Secret", spared: "Secret"},
		"a StatefulSet":     {added: "Service StatefulSet.apps", spared: "Service StatefulSet"},
		"a PVC":             {added: "Service PersistentVolumeClaim", spared: "PersistentVolumeClaim Service"},
		"a custom resource": {added: "Service Database.example.org", spared: "Database Service"},
		"governors and a Job": {
			added:  "PersistentVolumeClaim ResourceQuota ScaledObject.keda.sh Job.batch NetworkPolicy.networking.k8s.io",
			spared: "PersistentVolumeClaim NetworkPolicy",
		},
		"data of the revision": {earlier: "StatefulSet.apps", added: "Service"},
	} {
		destinations := []Destination{
			{Entries: newKindEntries("a", c.earlier), Record: state.RecordOf("a", newKindEntries("a", c.earlier+" "+c.added))},
			{Record: state.RecordOf("b", newKindEntries("b", "Service"))},
		}
		var spared []string
		for ref := range FindNewObjects([]Step{{Manifest: "a"}, {Manifest: "b"}}, destinations).Spared {
			assert.Equal(t, "a", ref.Name, name)
			spared = append(spared, ref.Kind)
		}
		assert.ElementsMatch(t, strings.Fields(c.spared), spared, name)
	}
}

func TestOnlyAStatefulSetWithLastingVolumesMayHoldData(t *testing.T) {
	for spec, want := range map[string]bool{
		"{template: {spec: {volumes: [{name: a, emptyDir: {}}]}}}":              false,
		"{template: {spec: {volumes: [{name: a, hostPath: {}}]}}}":              true,
		"{template: {spec: {volumes: [{name: a, persistentVolumeClaim: {}}]}}}": true,
		"{volumeClaimTemplates: [{metadata: {name: a}}]}":                       true,
	} {
		e := newKindEntries("a", "StatefulSet.apps")[0]
		e.Body = fixture.Body(t, "{apiVersion: apps/v1, kind: StatefulSet, metadata: {name: a}, spec: "+spec+"}")
		assert.Equal(t, want, mayHoldData(e), spec)
	}
}

func TestBlockedDeletionsAreSpared(t *testing.T) {
	const service = `{apiVersion: v1, kind: Service, metadata: {name: a, creationTimestamp: "2026-01-01T12:00:00Z"}}`
	for name, c := range map[string]struct {
		live                  string
		isForbidden, isSpared bool
	}{
		"a plain object":    {live: service},
		"no permission":     {live: service, isForbidden: true, isSpared: true},
		"an adopted object": {live: strings.Replace(service, "2026", "2025", 1), isSpared: true},
	} {
		live := fixture.Body(t, c.live)
		o := &plan.Object{Manifest: "a", Ref: object.RefOf(live), Op: plan.OpDelete, Live: live}
		forbidden := sets.New[object.Ref]()
		if c.isForbidden {
			forbidden.Insert(o.Ref)
		}
		step := Step{Manifest: "a", To: history.Revision{Time: time.Date(2026, 1, 1, 11, 0, 0, 0, time.UTC)}}
		added := FindNewObjects([]Step{step}, []Destination{{Record: &state.Record{}}})
		assert.Equal(t, c.isSpared, added.Spare([]*plan.Object{o}, forbidden)[o.Ref] != "", name)
	}
}
