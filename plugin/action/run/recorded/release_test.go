package recorded

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

func TestBaseIsTheRevisionThatTheRecordHas(t *testing.T) {
	rec := &state.Record{Entries: []state.Entry{{Key: state.Key{Version: "v1", Kind: "ConfigMap", Name: "a"}, ContentHash: "1"}}}
	whole := func(result history.Result) history.Revision {
		return history.Revision{Result: result, FilesDigest: digest(rec, nil, nil)}
	}
	other := func(result history.Result, images ...string) history.Revision {
		return history.Revision{Result: result, FilesDigest: "other", Settings: history.Settings{SetImages: images}}
	}
	type revisions = []history.Revision
	for name, c := range map[string]struct {
		revisions revisions
		want      int
	}{
		"done":                       {revisions{other(history.Done)}, 1},
		"written, but not ready":     {revisions{other(history.Done), whole(history.Failed)}, 2},
		"failed without a write":     {revisions{whole(history.Done), other(history.Failed)}, 1},
		"undone":                     {revisions{other(history.Done), other(history.RolledBack)}, 1},
		"half written":               {revisions{other(history.Done), other(history.Failed)}, 0},
		"selected":                   {revisions{whole(history.Done), whole(history.Partial)}, 0},
		"half of the same image":     {revisions{other(history.Done), other(history.Failed, "web")}, 2},
		"half of another image":      {revisions{other(history.Done), other(history.Failed, "proxy")}, 0},
		"half of the files after it": {revisions{other(history.Failed, "web"), other(history.Interrupted)}, 0},
	} {
		for i := range c.revisions {
			c.revisions[i].Number = i + 1
		}
		base, err := findBase(rec, c.revisions, sets.New("web"))
		assert.Equal(t, c.want, base.Number, name)
		assert.Equal(t, c.want == 0, err != nil, name)
	}
}

func TestInputDecidesWhetherTheFilesAreNeeded(t *testing.T) {
	type settings = []history.Settings
	for name, c := range map[string]struct {
		record   state.Record
		settings settings
		want     bool
	}{
		"plain files":               {settings: settings{{Input: history.PlainInput}}},
		"a chart without hooks":     {settings: settings{{Input: history.PlainInput, RecreateRuns: true}}},
		"no longer a tazuna.yaml":   {settings: settings{{Input: history.InputWithGuards}, {Input: history.PlainInput}}},
		"plain files, unmarked":     {settings: settings{{}}},
		"hooks":                     {settings: settings{{Input: history.InputWithUpgrade}}, want: true},
		"a tazuna.yaml, then adopt": {settings: settings{{Input: history.InputWithGuards}, {}}, want: true},
		"a chart or file, unmarked": {settings: settings{{RecreateRuns: true}}, want: true},
		"a project, unmarked":       {record: state.Record{Project: "shop"}, want: true},
	} {
		var revisions []history.Revision
		for _, s := range c.settings {
			revisions = append(revisions, history.Revision{Settings: s})
		}
		assert.Equal(t, c.want, checkInput(&c.record, revisions) != nil, name)
	}
}

func TestRenamedImageKeepsTheNameOfTheFiles(t *testing.T) {
	set := history.Override{Flag: override.FlagSet, Key: "web"}
	deployed := []history.Override{set, {Flag: override.FlagImage, Key: "web", Image: "mirror/web:1"}}
	for _, typed := range []override.Item{{Key: "web", Value: "mirror/web:2"}, {Key: "mirror/web", Value: "mirror/web:2"}, {Key: "web", Value: "*:2"}} {
		all, arguments := replaceOverrides(deployed, []override.Item{typed})
		assert.Equal(t, []history.Override{set, {Flag: override.FlagImage, Key: "web", Image: "mirror/web:2"}}, all, typed)
		assert.Equal(t, []string{"mirror/web=mirror/web:2"}, arguments, typed)
	}
}

func TestOnlyTheNewImageMayChange(t *testing.T) {
	images, err := override.ParseImages([]string{"web:2"})
	require.NoError(t, err)
	image := plan.Difference{Path: "image", Desired: "web:2"}
	type differences = []plan.Difference
	for name, c := range map[string]struct {
		op          plan.Op
		differences differences
		want        plan.Op
	}{
		"the image":        {plan.OpUpdate, differences{image}, plan.OpUpdate},
		"unchanged":        {plan.OpNone, nil, plan.OpNone},
		"an edited field":  {plan.OpUpdate, differences{image, {Path: "replicas", Desired: int64(1)}}, plan.OpRefuse},
		"an edited image":  {plan.OpUpdate, differences{image, {Path: "image", Desired: "proxy:1"}}, plan.OpRefuse},
		"a missing object": {plan.OpCreate, nil, plan.OpRefuse},
	} {
		o := &plan.Object{Op: c.op, Differences: c.differences}
		d := &planner.Draft{Plan: &plan.Plan{Objects: []*plan.Object{o}}}
		decided, err := (&Release{Images: images}).RefuseOtherChanges(t.Context(), d)
		require.NoError(t, err)
		assert.Equal(t, c.op, o.Op, "%s: the rule only decides", name)
		for _, step := range decided {
			step(d)
		}
		assert.Equal(t, c.want, o.Op, name)
	}
}
