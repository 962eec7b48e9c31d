package run

import (
	"errors"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/helmcheck"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/fixture/ruletest"
)

func TestRulesThatRepairARecord(t *testing.T) {
	newRecord := func(manifest string, old *state.OldCopy) *state.Record {
		rec := state.RecordOf(manifest, nil)
		rec.OldCopy, rec.Exists = old, true
		return rec
	}
	conn := &connection{loaded: &input.Loaded{Selected: map[string]bool{"web": true}}}
	removing := func(m removedManifest, err error) planner.Rule {
		files := &builtFiles{conn: conn, hasSearched: true, searchErr: err}
		if m.record != nil {
			files.removed = append(files.removed, m)
		}
		return (&releaseInputs{files: files}).announceRemovedManifests
	}
	old := newRecord("old", nil)
	for name, c := range map[string]struct {
		rule    planner.Rule
		record  *state.Record
		repair  string
		remarks int
	}{
		"a killed rename":       {planner.AnnounceKilledRenames, newRecord("web", &state.OldCopy{Manifest: "old"}), "renamed from old", 0},
		"a killed migration":    {planner.AnnounceKilledRenames, newRecord("web", &state.OldCopy{Manifest: "web"}), "", 0},
		"a renamed manifest":    {removing(removedManifest{record: old, objects: 1, inherited: 1, heir: "web"}, nil), nil, "renamed from old", 0},
		"an unselected heir":    {removing(removedManifest{record: old, objects: 1, inherited: 1, heir: "api"}, nil), nil, "", 0},
		"an unreadable project": {removing(removedManifest{}, errors.New("forbidden")), nil, "", 1},
	} {
		p, err := ruletest.Finish(t, plan.Plan{Manifests: []plan.Manifest{{Name: "web", Record: c.record}}}, c.rule)
		require.NoError(t, err, name)
		assert.Equal(t, c.repair, p.Manifests[0].Repair.Reason, name)
		assert.Len(t, p.Remarks, c.remarks, name)
	}
}

func TestRulesThatAskForOtherInputs(t *testing.T) {
	set := object.Ref{Group: "apps", Kind: "StatefulSet", Namespace: "shop", Name: "db"}
	claim := state.Key{Manifest: "db", Version: "v1", Kind: "PersistentVolumeClaim", Namespace: "shop", Name: "data"}
	newInputs := func() []planner.Input {
		return []planner.Input{{Former: []planner.Former{{Entry: state.Entry{Key: claim}}}, Dropped: sets.New(claim.Ref())}}
	}
	for op, isKept := range map[plan.Op]bool{plan.OpDelete: false, plan.OpRefuse: true} {
		inputs := newInputs()
		_, err := ruletest.Finish(t, plan.Plan{Objects: []*plan.Object{{Ref: set, Op: op}}}, claimOwners{claim.Ref(): set}.dropKeptClaims(inputs))
		assert.Equal(t, isKept, errors.Is(err, errOtherInputs), op)
		assert.Equal(t, isKept, len(inputs[0].Former) == 0, op)
	}
	for stays, leftover := range map[bool][]plan.Leftover{false: nil, true: {plan.NewLeftover("db", claim)}} {
		in := &releaseInputs{Inputs: planner.Inputs{Manifests: newInputs()}, staying: sets.New[object.Ref]()}
		_, err := ruletest.Finish(t, plan.Plan{Leftover: leftover}, in.checkDroppedObjects)
		assert.Equal(t, stays, errors.Is(err, errOtherInputs))
		assert.Equal(t, stays, in.staying.Has(claim.Ref()))
	}
}

func TestMarkDestroyed(t *testing.T) {
	p, err := ruletest.Finish(t, plan.Plan{Leftover: []plan.Leftover{{Name: "data"}}}, planner.MarkDestroyed)
	require.NoError(t, err)
	assert.Equal(t, []plan.Leftover{{Name: "data", Destroy: true}}, p.Leftover)
}

func TestStrayRecordsAreAnnounced(t *testing.T) {
	newRecord := func(qualifier string, exists bool) *state.Record {
		rec := state.RecordOf("web", nil)
		rec.Qualifier = qualifier
		rec.Exists = exists
		return rec
	}
	for name, c := range map[string]struct {
		record         *state.Record
		isInstallation bool
		remarks        int
	}{
		"the first run of an environment": {record: newRecord("prod", false), remarks: 1},
		"a later run":                     {record: newRecord("prod", true)},
		"a further installation":          {record: newRecord("shop", false), isInstallation: true},
		"no environment":                  {record: newRecord("", false)},
	} {
		rule := strayRecords{
			targets:  targets{"web": {IsInstallation: c.isInstallation}},
			describe: func(*state.Record) []string { return []string{"web has another record"} },
		}
		p, err := ruletest.Finish(t, plan.Plan{Manifests: []plan.Manifest{{Name: "web", Record: c.record}}}, rule.announce)
		require.NoError(t, err, name)
		assert.Len(t, p.Remarks, c.remarks, name)
		assert.False(t, p.Manifests[0].Repair.IsNeeded(), name)
	}
}

func TestRulesThatHideSecrets(t *testing.T) {
	const password = "kq83-Zr51-live"
	secret := fixture.Body(t, "{apiVersion: v1, kind: Secret, metadata: {name: db}, stringData: {password: "+password+"}}")
	conn := &connection{loader: &input.Loader{Masker: func(bool) mask.Masker { return mask.New(nil) }}}
	predict := func(hooks map[object.Ref]map[string]any) planner.Rule {
		return (&helmPrediction{conn: conn, set: &manifestSet{conn: conn}, hooks: helmcheck.Hooks{Live: hooks}}).hideEditedSecrets
	}
	for name, c := range map[string]struct {
		rule     planner.Rule
		live     map[string]any
		isHidden bool
	}{
		"a value that the run has found": {(&manifestSet{liveSecrets: mask.New(nil).With(secret).Secrets()}).hideSecrets, nil, true},
		"no such value":                  {(&manifestSet{}).hideSecrets, nil, false},
		"a live object of Helm":          {predict(nil), secret, true},
		"a live hook of Helm":            {predict(map[object.Ref]map[string]any{object.RefOf(secret): secret}), nil, true},
		"no live Secret of Helm":         {predict(nil), nil, false},
	} {
		p, err := ruletest.Finish(t, plan.Plan{Objects: []*plan.Object{{Live: c.live}}, Masker: mask.New(nil)}, c.rule)
		require.NoError(t, err, name)
		assert.Equal(t, c.isHidden, p.Masker.Scrub("login with "+password) != "login with "+password, name)
	}
}
