package releases

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	revisions "github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
)

// DescribeCharts returns the charts of a manifest for its revision.
func (s Set) DescribeCharts(manifest string) (charts []revisions.Chart) {
	result, _ := s.findResult(manifest)
	for _, r := range result.Releases {
		c := revisions.Chart{
			Release:    r.Name,
			Namespace:  newKey(r).Namespace,
			Name:       r.Chart.Name,
			Version:    r.Chart.Version,
			AppVersion: r.Chart.AppVersion,
		}
		for _, event := range []helm.Event{helm.PreRollback, helm.PostRollback} {
			for _, h := range helm.HooksAt(r.Hooks, event) {
				c.RollbackHooks = append(c.RollbackHooks, fmt.Sprintf("%s %s", event, h.Object.Ref()))
			}
		}
		charts = append(charts, c)
	}
	return charts
}

// Revision returns the revision that Helm has deployed, and its objects in the form of a record. An
// object has no body if it needs a hash and the key is missing.
func (t Takeover) Revision(hasher mask.Hasher) (revisions.Revision, []state.Entry) {
	stored := t.stored
	r := revisions.Revision{
		Time:      stored.Time,
		Result:    revisions.Done,
		Operation: "helm",
		Imported:  fmt.Sprintf("Helm release %s/%s, revision %d", t.Namespace, t.Name, stored.Revision),
		Charts: []revisions.Chart{{
			Release:    t.Name,
			Namespace:  t.Namespace,
			Name:       stored.Chart.Name,
			Version:    stored.Chart.Version,
			AppVersion: stored.Chart.AppVersion,
		}},
		Settings: revisions.Settings{DefaultNamespace: t.Namespace},
	}
	if !stored.HasSucceeded() {
		r.Result = revisions.Failed
	}
	var entries []state.Entry
	for i, o := range t.deployed {
		e := state.Entry{Key: state.KeyOf(t.Manifest, o), Order: i, Hidden: hasher.Hidden(o.Body), Outlines: hasher.Outlines(o.Body)}
		var err error
		e.ContentHash, err = hasher.Content(o.Body)
		if err == nil {
			e.Body, err = hasher.Keyed(o.Body)
		}
		if err != nil {
			e.ContentHash, _ = object.Hash(map[string]any{"source": r.Imported}) // a text always has a hash
		}
		entries = append(entries, e)
	}
	return r, entries
}

// MayHaveUpgradeHooks reports whether the next upgrade of a manifest's charts may run a hook.
func (s Set) MayHaveUpgradeHooks(manifest string) bool {
	result, _ := s.findResult(manifest)
	return slices.ContainsFunc(result.Releases, func(r builder.Release) bool {
		return r.MayGainUpgradeHooks || slices.ContainsFunc(r.Hooks, helm.Hook.IsForUpgrade)
	})
}

// MayHaveUpgradeHooks is also true after an installation, since Helm has then stored no rendering of an upgrade.
func (t Takeover) MayHaveUpgradeHooks() bool {
	return t.stored.Revision <= 1 || slices.ContainsFunc(t.stored.Hooks, func(hook object.Object) bool {
		return strings.Contains(fields.TextAt(hook.Body, "metadata", "annotations", helm.HookAnnotation), "-upgrade")
	})
}
