package verdict

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

func set(path, value string) report.Act {
	return report.Act{Hook: "hooks/a", Verb: report.ActSet, Target: path, Content: value}
}

func TestActsAreComparedWithThePreviousSave(t *testing.T) {
	deleted := report.Act{Hook: "hooks/a", Verb: report.ActDeleted, Target: "Secret a/b"}
	dropped := report.Act{Hook: "hooks/a", Verb: report.ActDropped, Target: "c"}
	repeated := set("a", "1")
	repeated.IsRepeated = true
	previous := []report.Act{repeated, set("b", "1"), set("c", "1"), deleted}
	acts := []report.Act{set("a", "1"), set("b", "2"), deleted}
	assert.Equal(t, []report.Act{repeated, set("b", "2"), deleted, dropped}, compareActs(acts, previous, true))
	assert.NotContains(t, compareActs(acts, previous, false), dropped, "its hook may not have run yet")
}

func TestSaveThatOnlyRepeatsValuesHasNoChanges(t *testing.T) {
	previous := []report.Act{set("a", "1"), {Verb: "update", Target: "Service a/b"}}
	for name, test := range map[string]struct {
		acts []report.Act
		want bool
	}{
		"the same value":  {previous[:1], false},
		"the same write":  {previous, true},
		"another value":   {[]report.Act{set("a", "2")}, true},
		"a dropped value": {nil, true},
	} {
		result := report.SaveResult{Acts: compareActs(test.acts, previous, true)}
		assert.Equal(t, test.want, result.HasChanges(), name)
	}
}

func TestMaskedValueIsNotCalledRepeated(t *testing.T) {
	for _, masked := range []string{mask.Value, "c=" + mask.Hidden} {
		acts := []report.Act{set("password", report.Unset+" → "+report.ValueText(masked))}
		assert.False(t, compareActs(acts, acts, true)[0].IsRepeated, masked)
	}
}
