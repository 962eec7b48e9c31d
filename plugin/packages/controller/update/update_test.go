package update

import (
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

func step(part string, n int64) api.VersionCompatibilityRule {
	return api.VersionCompatibilityRule{Step: map[string]int64{part: n}}
}

func TestCheck(t *testing.T) {
	for name, c := range map[string]struct {
		from, to Version
		want     string
		declared bool
	}{
		"the next minor version":           {to: Version{Name: "v2.4.9"}},
		"an older patch":                   {to: Version{Name: "v2.3.0"}},
		"defaults":                         {to: Version{Name: "v2.5.0"}, want: "upgrade.step.minor of v2.3.4 is 1"},
		"no limit":                         {from: Version{Upgrade: step("major", -1)}, to: Version{Name: "v9.0.0"}},
		"zero forbids":                     {Version{Upgrade: step("patches", 0)}, Version{Name: "v2.3.5"}, "upgrade.step.patches", true},
		"defaults complete rules":          {Version{Upgrade: step("minor", 5)}, Version{Name: "v2.2.9"}, "downgrade.step.minor", true},
		"an allowed downgrade":             {from: Version{Downgrade: step("minor", 2)}, to: Version{Name: "v2.1.9"}},
		"upgrade.from overrides the steps": {to: Version{Name: "v4.0.0", Upgrade: api.VersionCompatibilityRule{From: ">= 2.3"}}},
		"upgrade.from refuses":             {Version{}, Version{Name: "v2.4.0", Upgrade: api.VersionCompatibilityRule{From: ">= 2.3.7"}}, "upgrade.from", true},
	} {
		c.from.Name = "v2.3.4"
		got := Check(c.from, c.to)
		assert.Equal(t, c.want == "", got.Text == "", name)
		assert.Contains(t, got.Text, c.want, name)
		assert.Equal(t, c.declared, got.Declared, name)
	}
}

func versions(names string) Versions {
	all := Versions{}
	for name := range strings.FieldsSeq(names) {
		all[name] = Version{Name: name, Installable: true}
	}
	return all
}

func TestPathAvoidsDeadEnds(t *testing.T) {
	all := versions("v3.0.0 v3.0.2 v3.0.10 v3.1.0 v3.1.1 v3.2.0 v4.0.0 dev")
	assert.Equal(t, []string{"v3.0.10"}, all.Path("v3.0.0", api.UpdateAutoPatch))
	assert.Equal(t, []string{"v3.1.1", "v3.2.0"}, all.Path("v3.0.0", api.UpdateAuto))
	all["v3.1.0"] = Version{Name: "v3.1.0", Upgrade: step("major", 1), Installable: true}
	assert.Equal(t, []string{"v3.1.0", "v4.0.0"}, all.Path("v3.0.0", api.UpdateAuto))
	assert.Empty(t, all.Path("dev", api.UpdateAuto))
}

func TestAutomaticVersionWaitsForASettledApplication(t *testing.T) {
	all, app := versions("v1.0.0 v1.0.1 v1.0.2"), &api.Application{}
	assert.Nil(t, all.Status(app, true), "before the installation")
	app.Status.CurrentVersion = &api.CurrentVersion{Version: "v1.0.0"}
	assert.Equal(t, &api.UpdateStatus{Plan: []string{"v1.0.2"}}, all.Status(app, true))
	app.Spec.Update = &api.UpdatePolicy{Mode: api.UpdateAutoPatch}
	assert.Equal(t, "v1.0.0", all.Status(app, false).AutomaticVersion)
	assert.Equal(t, "v1.0.2", all.Status(app, true).AutomaticVersion)
	app.Status.Update = &api.UpdateStatus{AutomaticVersion: "v1.0.1"}
	assert.Equal(t, "v1.0.1", all.Status(app, true).AutomaticVersion)
}

func TestNextStart(t *testing.T) {
	monday := time.Date(2026, 3, 2, 21, 0, 0, 0, time.FixedZone("", 9*3600)) // 12:00 UTC
	for want, w := range map[string]api.UpdateWindow{
		"03-02 12:00": {From: "8:00", To: "12:01"},
		"03-03 08:00": {From: "8:00", To: "12:00"},
		"03-09 08:00": {From: "08:00", To: "09:00", Days: []string{"Mon"}},
		"01-01 00:00": {From: "23:00", To: "01:00"},
	} {
		assert.Equal(t, want, NextStart([]api.UpdateWindow{w}, monday).UTC().Format("01-02 15:04"))
	}
}

func TestAutomaticUpdateSkipsRefusingVersions(t *testing.T) {
	for refusing, want := range map[string]string{"": "v1.0.2", "v1.0.1": "v1.0.2", "v1.0.2": "v1.0.1", "v1.0.1 v1.0.2": "v1.0.0"} {
		app := &api.Application{}
		app.Spec.Update, app.Status.CurrentVersion = &api.UpdatePolicy{Mode: api.UpdateAutoPatch}, &api.CurrentVersion{Version: "v1.0.0"}
		app.Status.Update = &api.UpdateStatus{AutomaticVersion: "v1.0.2"} // it waits for its window
		rest, refusal := versions("v1.0.0 v1.0.1 v1.0.2").SkipRefusing(app, func(version string) error {
			if strings.Contains(refusing, version) {
				return assert.AnError
			}
			return nil
		})
		assert.Equal(t, want, rest.Status(app, true).AutomaticVersion, refusing)
		assert.Equal(t, want != "v1.0.2", refusal != nil, refusing)
	}
}
