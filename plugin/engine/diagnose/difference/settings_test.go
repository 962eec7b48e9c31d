package difference

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/cause"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/podlog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/stub"
)

func joinKeys(count int, format string) string {
	var text strings.Builder
	for i := range count {
		fmt.Fprintf(&text, format, i)
	}
	return text.String()
}

func newLargeSettings(keys int, value, managedFields string) string {
	return fmt.Sprintf("---\n{apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: x, managedFields: [%s]}, data: {%s}}\n",
		managedFields, joinKeys(keys, "key%d: "+value+", "))
}

func newLargeDeployment(variables int, value string) string {
	return newDeployment("app, env: ["+joinKeys(variables, "{name: KEY%d, value: "+value+"}, ")+"]", "reason: ReplicaSetUpdated")
}

// newSearchInChangedKeys returns a search for a crash. A release has changed all keys and variables. Then a person
// has changed all keys.
func newSearchInChangedKeys(t *testing.T, keys int) func() *facts.Differences {
	t.Helper()
	h := history.NewInMemory(state.Address{Manifest: "m"}, nil)
	for i, r := range []struct{ value, at string }{{"old", "08:00:00"}, {"new", "10:00:00"}} {
		var entries []state.Entry
		for _, o := range fixture.Objects(t, newLargeDeployment(keys, r.value)+newLargeSettings(keys, r.value, "")) {
			packed, err := object.EncodeJSON(o.Body)
			require.NoError(t, err)
			entries = append(entries, state.Entry{Key: state.KeyOf("m", o), ContentHash: r.value}.WithPackedBody(packed))
		}
		h.Append(history.Revision{Number: i + 1, Time: parseClock(t, r.at), Result: history.Done}, entries)
	}
	edit := fmt.Sprintf("{manager: kubectl-edit, operation: Update, time: %q, fieldsV1: {'f:data': {%s}}}",
		clock("11:00:00"), joinKeys(keys, "'f:key%d': {}, "))
	objects := newLargeDeployment(keys, "new") + newPod("10:00:01", "10:00:01", newCrash(0, "10:00:03"))
	client := &stub.Reader{Objects: fixture.Objects(t, objects+newLargeSettings(keys, "edited", edit))}
	live := client.Objects[0].Unstructured()
	reader := pods.NewReader(client)
	c := cause.Finder{Pods: reader, Logs: podlog.NewReader(stub.Log(""), mask.New(nil))}.Find(t.Context(), live, "")
	finder := Finder{Pods: reader, Past: NewPast(h), Commands: commands{}, Now: parseClock(t, "12:10:00")}
	return func() *facts.Differences { return finder.Find(t.Context(), live, c).Differences }
}

func TestWorkGrowsInProportionToTheChangedKeys(t *testing.T) {
	countAllocations := func(keys int) float64 {
		find := newSearchInChangedKeys(t, keys)
		listed := 0
		for _, d := range find().Items {
			listed += len(d.Keys)
			if d.Type == facts.InTemplate {
				listed++
			}
		}
		require.Equal(t, 3*keys, listed)
		return testing.AllocsPerRun(1, func() { find() })
	}
	assert.Less(t, countAllocations(500), 12*countAllocations(50))
}

func TestOwnerOfAField(t *testing.T) {
	owned := &fields.Tree[object.Path]{}
	for _, path := range []object.Path{{"data", "a"}, {"spec", "selector"}, {"spec", "resources"}} {
		owned.Add(fields.Path(path), path)
	}
	for path, want := range map[string]bool{
		"data.a":                true,
		"data.b":                false,
		"data":                  true,
		"spec.selector.app":     true,
		"spec.resources":        true,
		"spec.resources.limits": false,
		"status":                false,
	} {
		assert.Equal(t, want, author{owned: owned}.owns(strings.Split(path, ".")), path)
	}
}
