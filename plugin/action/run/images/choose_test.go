package images

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// buildShop builds a Pod with web:1 and api:1. A typed image has the tag "typed".
func buildShop(t *testing.T, c Choice) []builder.Result {
	t.Helper()
	var arguments []string
	for name := range c.Typed {
		arguments = append(arguments, name+":typed")
	}
	for _, i := range c.List() {
		if i.Manifest == "shop" {
			arguments = append(arguments, i.Image)
		}
	}
	parsed, err := override.ParseImages(arguments)
	require.NoError(t, err)
	pod, err := object.DecodeJSON([]byte(`{"apiVersion":"v1","kind":"Pod","metadata":{"name":"p"},"spec":{"containers":[{"image":"web:1"},{"image":"api:1"}]}}`))
	require.NoError(t, err)
	pod, matched, err := parsed.Apply(pod)
	require.NoError(t, err)
	return []builder.Result{{Manifest: "shop", Objects: []object.Object{{Body: pod}}, Overrides: matched}}
}

func TestNoImageFallsBackToTheFiles(t *testing.T) {
	type manifests = map[string]Overrides
	// A name without a tag is unknown.
	run := func(result history.Result, images ...string) Overrides {
		found := Overrides{Result: result, ByName: map[string]Deployed{}}
		for _, image := range images {
			d := Deployed{Image: image, Revision: 1}
			if override.ParseImageName(image) == image {
				d = Deployed{ReadErr: errors.New("edited")}
			}
			found.ByName[override.ParseImageName(image)] = d
		}
		return found
	}
	shop := func(images ...string) manifests { return manifests{"shop": run(history.Done, images...)} }
	undone := run(history.Done, "web:2")
	undone.last.Revision = history.Revision{Number: 2, Operation: "apply", Result: history.Done}
	for name, c := range map[string]struct {
		Choice
		want []string // nil is a refusal
	}{
		"never an override":       {Choice{Keeps: true, Own: shop()}, []string{"web:1", "api:1"}},
		"kept":                    {Choice{Keeps: true, Own: shop("web:2")}, []string{"web:2", "api:1"}},
		"unknown":                 {Choice{Keeps: true, Own: shop("web")}, nil},
		"unknown, but typed":      {Choice{Keeps: true, Own: shop("web"), Typed: sets.New("web")}, []string{"web:typed", "api:1"}},
		"unknown, but unused":     {Choice{Keeps: true, Own: shop("old")}, []string{"web:1", "api:1"}},
		"unknown names":           {Choice{Keeps: true, Own: manifests{"shop": {ReadErr: errors.New("forbidden")}}}, nil},
		"promoted over a hotfix":  {Choice{From: "s", Own: shop("web"), Source: shop("web:3")}, []string{"web:3", "api:1"}},
		"typed over promoted":     {Choice{From: "s", Own: shop(), Source: shop("web:3"), Typed: sets.New("web")}, []string{"web:typed", "api:1"}},
		"the source lacks one":    {Choice{From: "s", Own: shop("api:2"), Source: shop("web:3")}, nil},
		"promoted and kept":       {Choice{From: "s", Keeps: true, Own: shop("web:2", "api:2"), Source: shop("web:3")}, []string{"web:3", "api:2"}},
		"the source has none":     {Choice{From: "s", Own: shop(), Source: shop()}, nil},
		"the source has others":   {Choice{From: "s", Own: shop(), Source: shop("old:2")}, nil},
		"the source has a hotfix": {Choice{From: "s", Keeps: true, Own: shop("web:2"), Source: shop("web", "api:3")}, nil},
		"the source is running":   {Choice{From: "s", Own: shop(), Source: manifests{"shop": run(history.Running, "web:3")}}, nil},
		"the source was undone":   {Choice{From: "s", Own: shop(), Source: manifests{"shop": undone}}, nil},
	} {
		results := buildShop(t, c.Choice)
		if c.want == nil {
			require.Error(t, c.Check(results), name)
			continue
		}
		require.NoError(t, c.Check(results), name)
		assert.ElementsMatch(t, c.want, builder.ListImages(results), name)
	}
}

func TestUnreadSourceMayHaveTheOverrideOfANewManifest(t *testing.T) {
	c := Choice{From: "s", Source: map[string]Overrides{"old": {Result: history.Done}}}
	shop := buildShop(t, c)[0]
	require.NoError(t, c.checkManifest(shop))

	c.Source["old"] = Overrides{ReadErr: errors.New("timeout")}
	require.Error(t, c.checkManifest(shop))
}

func TestAdvisedImageKeepsTheLiveRegistry(t *testing.T) {
	tests := map[string]struct {
		deployed Deployed
		want     string
	}{
		"another registry": {describeUnmatched(map[place]string{{}: "r.example:5000/web:fix"}), "web=r.example:5000/web:TAG"},
		"the same name":    {describeUnmatched(map[place]string{{}: "web:fix"}), "web:TAG"},
		"two registries":   {describeUnmatched(map[place]string{{}: "a/web:1", {field: "b"}: "b/web:1"}), "web=IMAGE:TAG"},
		"a known override": {Deployed{Image: "r.example/web:1"}, "web=r.example/web:TAG"},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			c := Choice{Own: map[string]Overrides{"shop": {ByName: map[string]Deployed{"web": tt.deployed}}}}
			err := suggestImageFlag(assert.AnError, "web", c.findLiveImage("shop", "web"))
			assert.ErrorContains(t, err, "--image "+tt.want)
		})
	}
}
