package images

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// parseWorkloads reads words of the form NAME=IMAGE. With a leading minus, the workload has zero replicas.
func parseWorkloads(text string) (workloads []object.Object) {
	for word := range strings.FieldsSeq(text) {
		name, image, _ := strings.Cut(strings.TrimPrefix(word, "-"), "=")
		replicas := int64(1)
		if word[0] == '-' {
			replicas = 0
		}
		workloads = append(workloads, object.Object{Body: map[string]any{
			"apiVersion": "v1",
			"kind":       "ReplicationController",
			"metadata":   map[string]any{"name": name},
			"spec":       map[string]any{"replicas": replicas, "containers": []any{map[string]any{"name": "app", "image": image}}},
		}})
	}
	return workloads
}

// inheritWeb returns what manifest m0 gets for the image web. Each text is RECORDED>BUILT, and web:base is no override.
func inheritWeb(manifests []string) Deployed {
	all := map[string]*state.Record{}
	known := map[string]Overrides{}
	var results []builder.Result
	for i, text := range manifests {
		name := fmt.Sprint("m", i)
		recorded, built, _ := strings.Cut(text, ">")
		var entries []state.Entry
		for _, o := range parseWorkloads(recorded) {
			key := state.Key{Manifest: name, Version: "v1", Kind: "ReplicationController", Name: o.Name()}
			entries = append(entries, state.Entry{Key: key, ContentHash: "hash", Body: o.Body})
		}
		all[name] = state.RecordOf(name, entries)
		all[name].Exists = true
		first, _, _ := strings.Cut(recorded, " ")
		_, image, _ := strings.Cut(first, "=")
		if image != "" && image != "web:base" {
			all[name].LastRun.Overrides = []string{"--image web"}
			known[name] = Overrides{ByName: map[string]Deployed{"web": {Image: image, FileImages: []string{"web:base"}}}}
		}
		results = append(results, builder.Result{Manifest: name, Objects: parseWorkloads(built)})
	}
	choice := Choice{Own: map[string]Overrides{}}
	for _, in := range NewProject(all, results).ListInheritances(results[0]) {
		choice.Inherit(in, known)
	}
	return choice.Own["m0"].ByName["web"]
}

func TestNewWorkloadsInheritOverrides(t *testing.T) {
	const staying = "c=web:9>c=web:base"
	const running = "d=web:base>d=web:base"
	for name, c := range map[string]struct {
		manifests []string
		image     string
		isRefused bool
	}{
		"moved":                                     {manifests: []string{">a=web:base", "a=web:7>", staying}, image: "web:7"},
		"moved and renamed":                         {manifests: []string{">b=web:base", "a=web:7>", staying}, image: "web:7"},
		"moved without an override":                 {manifests: []string{">a=web:base", "a=web:base>", staying}},
		"copied":                                    {manifests: []string{">b=web:base", staying}, image: "web:9"},
		"new with another tag":                      {manifests: []string{">b=web:3", staying}},
		"moved with another tag":                    {manifests: []string{">b=web:3", "a=web:7>"}, image: "web:7"},
		"new with another tag, and a mirror":        {manifests: []string{">b=web:3", "c=mirror/web>c=web:base"}, image: "mirror/web"},
		"not new":                                   {manifests: []string{"b=web:base>b=web:base", "a=web:7>"}},
		"new beside the image of the files":         {manifests: []string{"b=web:base>b=web:base d=web:base", staying}},
		"moved beside the image of the files":       {manifests: []string{"b=web:base>b=web:base d=web:base", "a=web:7>"}, isRefused: true},
		"new while the image of the files runs":     {manifests: []string{">b=web:base", staying, running}},
		"new while that image has no replicas":      {manifests: []string{">b=web:base", staying, "-d=web:base>-d=web:base"}, image: "web:9"},
		"new while that image is scaled down":       {manifests: []string{">b=web:base", staying, "d=web:base>-d=web:base"}, image: "web:9"},
		"new while an unrelated workload leaves":    {manifests: []string{">b=web:base", "c=web:9 e=cache:1>c=web:base", running}},
		"renamed without an override":               {manifests: []string{">b=web:base", "a=web:base>", staying}},
		"renamed while the image of the files runs": {manifests: []string{">b=web:base", "a=web:7>", running}, image: "web:7"},
		"two different overrides":                   {manifests: []string{">b=web:base", "a=web:7>a=web:base", staying}, isRefused: true},
	} {
		found := inheritWeb(c.manifests)
		assert.Equal(t, c.image, found.Image, name)
		assert.Equal(t, c.isRefused, found.ReadErr != nil, name)
	}
}

func TestMovedWorkloadNeedsTheHistoryOfItsLastManifest(t *testing.T) {
	known := map[string]Overrides{"old": {ReadErr: assert.AnError}}
	for _, mayHaveMoved := range []bool{true, false} {
		in := Inheritance{Name: "web", Donors: []string{"old"}, mayHaveMoved: mayHaveMoved}
		assert.Equal(t, mayHaveMoved, in.choose(known).ReadErr != nil)
	}
}
