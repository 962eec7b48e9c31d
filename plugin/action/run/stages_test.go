package run

import (
	"fmt"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/order"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
)

// releaseWithHooks has a ConfigMap of its own name, and a hook before and after an installation.
func releaseWithHooks(name string, needs ...string) builder.Release {
	r := builder.Release{
		Name:    name,
		Objects: []object.Ref{{Kind: "ConfigMap", Name: name}},
		Hooks:   []helm.Hook{{Events: []helm.Event{helm.PreInstall, helm.PostInstall}}},
	}
	for _, needed := range needs {
		r.Needs = append(r.Needs, helm.Key{Name: needed})
	}
	return r
}

func withoutHooks(r builder.Release) builder.Release {
	r.Hooks = nil
	return r
}

func selectManifests(manifests ...config.Manifest) *input.Loaded {
	l := &input.Loaded{File: &config.File{}, Selected: map[string]bool{}}
	l.File.Tazuna.Spec.Manifests = manifests
	for _, m := range manifests {
		l.Selected[m.Name] = true
	}
	return l
}

// installReleases returns the options for an installation of manifest m.
func installReleases(all []builder.Release) stageOptions {
	o := stageOptions{results: []builder.Result{{Manifest: "m", Releases: all}}}
	for _, r := range all {
		o.hooked = append(o.hooked, releases.ForInstallation("m", r))
	}
	return o
}

// describeGates returns a line for each gate of a stage, in their order.
func describeGates(s stage, all []builder.Release) (lines []string) {
	add := func(place, gate string) {
		for _, h := range s.hooks[gate] {
			place += fmt.Sprintf(", %s %s", h.Event, h.Release)
		}
		lines = append(lines, place)
	}
	listOwners := func(selects func(object.Ref) bool) (names []string) {
		for _, r := range all {
			if selects(r.Objects[0]) {
				names = append(names, r.Name)
			}
		}
		return names
	}
	if s.Before {
		add("before", order.GateBefore(s.Manifest))
	}
	for _, step := range s.Steps {
		add(fmt.Sprintf("ready %v written %v later %v", listOwners(step.Ready), listOwners(step.Written), listOwners(step.Later)), step.Gate)
	}
	if s.Written {
		add("written", order.GateWritten(s.Manifest))
	}
	if s.Behind {
		add(fmt.Sprintf("behind with %d tests", len(s.tests)), order.GateBehind(s.Manifest))
	}
	return lines
}

func TestArrangeStagesPlacesHooksAndTests(t *testing.T) {
	db := releaseWithHooks("db")
	api := releaseWithHooks("api", "db")
	namesake := withoutHooks(releaseWithHooks("db"))
	namesake.Objects = []object.Ref{{Kind: "ConfigMap", Namespace: "other", Name: "api"}}
	for name, c := range map[string]struct {
		releases           []builder.Release
		manifest           config.Manifest
		noWait, skipsTests bool
		want               []string
	}{
		"no work":       {releases: []builder.Release{withoutHooks(db), withoutHooks(api)}},
		"tests":         {manifest: config.Manifest{Tests: []config.Test{{}}}, want: []string{"behind with 1 tests"}},
		"skipped tests": {manifest: config.Manifest{Tests: []config.Test{{}}}, skipsTests: true},
		"releases without needs": {
			releases: []builder.Release{db, releaseWithHooks("web")},
			want:     []string{"before, pre-install db, pre-install web", "behind with 0 tests, post-install db, post-install web"},
		},
		"no waiting": {
			releases: []builder.Release{db}, noWait: true,
			want: []string{"before, pre-install db", "written, post-install db"},
		},
		"a manifest that always waits": {
			releases: []builder.Release{db}, noWait: true, manifest: config.Manifest{Wait: true},
			want: []string{"before, pre-install db", "behind with 0 tests, post-install db"},
		},
		"needs": {releases: []builder.Release{db, api}, want: []string{
			"before, pre-install db",
			"ready [db] written [] later [api], post-install db",
			"ready [db] written [] later [api], pre-install api",
			"written",
			"behind with 0 tests, post-install api",
		}},
		"needs without waiting": {releases: []builder.Release{db, api}, noWait: true, want: []string{
			"before, pre-install db",
			"ready [] written [db] later [api], post-install db",
			"ready [db] written [] later [api], pre-install api",
			"written, post-install api",
		}},
		"hooks in the middle of a chain": {
			releases: []builder.Release{withoutHooks(db), api, withoutHooks(releaseWithHooks("web", "db", "api"))},
			want: []string{
				"ready [db] written [] later [api web], pre-install api",
				"ready [db api] written [] later [web], post-install api",
				"written",
			},
		},
		"an object of the same name in another namespace": {
			releases: []builder.Release{namesake, api},
			want:     []string{"ready [db] written [] later [api], pre-install api", "written", "behind with 0 tests, post-install api"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			c.manifest.Name = "m"
			o := installReleases(c.releases)
			o.noWait = c.noWait
			o.skipsTests = c.skipsTests
			stages := arrangeStages(selectManifests(c.manifest, config.Manifest{Name: "next", DependsOn: []string{"m"}}), o)
			require.Len(t, stages, 2)
			assert.Equal(t, c.want, describeGates(stages[0], c.releases))
			assert.Empty(t, describeGates(stages[1], c.releases), "another manifest gets none of the work")
			assert.Equal(t, []string{"m"}, stages[1].After)
		})
	}
}

func TestCheckFindsTheCyclesOfAnApply(t *testing.T) {
	// The first object waits for the second one by a change rule.
	const objects = `
{apiVersion: v1, kind: %s, metadata: {name: %s, annotations: {kapp.k14s.io/change-rule: upsert after upserting example.com/first}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: %s, annotations: {kapp.k14s.io/change-group: example.com/first}}}`
	db := withoutHooks(releaseWithHooks("db"))
	api := releaseWithHooks("api", "db")
	for name, c := range map[string]struct {
		objects  string
		releases []builder.Release
		want     string
	}{
		"a needed release waits for an object after the hooks": {
			objects:  fmt.Sprintf(objects, "ConfigMap", "db", "api"),
			releases: []builder.Release{db, api},
			want:     "the pre-install hooks of release api",
		},
		"a Namespace waits for an object before the hooks": {
			objects:  fmt.Sprintf(objects, "Namespace", "shop", "db"),
			releases: []builder.Release{db, api},
		},
	} {
		t.Run(name, func(t *testing.T) {
			result := builder.Result{Manifest: "m", Releases: c.releases, Objects: fixture.Objects(t, c.objects)}
			err := checkOrder(&plan.Findings{}, selectManifests(config.Manifest{Name: "m"}), []builder.Result{result}, nil)
			if c.want == "" {
				require.NoError(t, err)
			} else {
				require.ErrorContains(t, err, c.want)
			}
		})
	}
}
