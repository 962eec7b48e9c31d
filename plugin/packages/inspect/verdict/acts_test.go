package verdict

import (
	"crypto/sha256"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// set returns the act of a masked value.
func set(path, value string) report.Act {
	return report.Act{Hook: "hooks/a", Verb: report.ActSet, Target: path, Content: mask.Value, Digest: sha256.Sum256([]byte(value))}
}

func TestValueOfHookOnlyAppearsIfItHasChanged(t *testing.T) {
	type acts = []report.Act
	deleted := report.Act{Hook: "hooks/a", Verb: report.ActDeleted, Target: "Secret a/b"}
	dropped := report.Act{Hook: "hooks/a", Verb: report.ActDropped, Target: "b"}
	var values acts
	for _, save := range []struct {
		name       string
		acts, want acts
		isReady    bool
	}{
		{"first values", acts{set("a", "1"), set("b", "1")}, acts{set("a", "1"), set("b", "1")}, true},
		{"the same values", acts{set("a", "1"), set("b", "1")}, nil, true},
		{"a failure before the second hook", acts{set("a", "2"), deleted}, acts{set("a", "2"), deleted}, false},
		{"the fix", acts{set("a", "2"), set("b", "1"), deleted}, acts{deleted}, true},
		{"a dropped value", acts{set("a", "2")}, acts{dropped}, true},
		{"its return", acts{set("a", "2"), set("b", "1")}, acts{set("b", "1")}, true},
	} {
		var changes acts
		changes, values = compareActs(save.acts, values, save.isReady)
		assert.ElementsMatch(t, save.want, changes, save.name)
	}
}
