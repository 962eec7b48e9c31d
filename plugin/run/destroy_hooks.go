package run

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/run/releases"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// Records don't store hooks, so destroy renders them again. They must get the values that were installed.

// installedRevisions has the revisions of each manifest whose overrides a destroy may repeat: the last good
// one, and then the later ones that have failed.
type installedRevisions map[string][]history.Revision

// renderDeletionHooks renders the charts of the destroyed manifests with their recorded images, to get their
// hooks. The objects to delete come from the records.
func renderDeletionHooks(ctx context.Context, p *Prepared) (installedRevisions, error) {
	charts := *p.loaded
	charts.Manifests = slice.Filter(p.loaded.Manifests, func(m build.Manifest) bool {
		return slices.Contains(p.recordOnly, m.Name) && build.HasReleases(m.Type)
	})
	if len(charts.Manifests) == 0 {
		return nil, nil
	}
	deployed, err := findImages(ctx, p)
	if err != nil {
		return nil, explainUnknownHooks(err)
	}
	installed := installedRevisions{}
	options := input.BuildOptions{
		Client:     p.client,
		Namespaces: map[string]string{},
		Images:     map[string]override.Images{},
		History:    p.releases().History,
	}
	for _, m := range charts.Manifests {
		var err error
		installed[m.Name], err = readInstalledRevisions(ctx, p, p.records[m.Name])
		if err != nil {
			return nil, explainUnknownHooks(err)
		}
		options.Images[m.Name], err = parseRecordedImages(installed[m.Name][0])
		if err != nil {
			return nil, explainUnknownHooks(err)
		}
		options.Images[m.Name] = slices.Concat(deployed[m.Name], options.Images[m.Name])
		options.Namespaces[m.Name] = p.findInput(m.Name).DefaultNamespace
	}
	built, err := p.loader.BuildEach(ctx, &charts, options)
	if err != nil {
		return nil, explainUnknownHooks(err)
	}
	if err := checkImages(p, built.Results); err != nil {
		return nil, err
	}
	for _, r := range built.Results {
		p.results = append(p.results, build.Result{Manifest: r.Manifest, Releases: r.Releases})
		in := p.findInput(r.Manifest)
		p.releases().DescribeOutliving(in)
		for _, o := range r.Objects {
			if o.IfMissing {
				in.Implicit = append(in.Implicit, o.Ref())
			}
		}
	}
	if err := p.releases().AddHookSamples(ctx); err != nil {
		return nil, explainUnknownHooks(err)
	}
	return installed, nil
}

func explainUnknownHooks(err error) error {
	return fmt.Errorf("%w\nthe deletion hooks are unknown: use --no-hooks to delete without them", err)
}

// readInstalledRevisions returns at least one revision. Without a history, it only has the names of the overrides.
func readInstalledRevisions(ctx context.Context, p *Prepared, rec *state.Record) ([]history.Revision, error) {
	var fromRecord history.Revision
	for _, name := range rec.LastRun.Overrides {
		item := override.ParseName(name)
		fromRecord.Overrides = append(fromRecord.Overrides, history.Override{Flag: item.Flag, Key: item.Key})
	}
	past, err := history.Read(ctx, p.store, rec, p.hasher)
	if cluster.JudgeRead(err) == cluster.ReadDenied || errors.Is(err, history.ErrDamaged) {
		return []history.Revision{fromRecord}, nil
	}
	if err != nil {
		return nil, err
	}
	all := slice.Filter(past.Revisions, func(r history.Revision) bool {
		return r.Operation != releases.OperationDestroy && r.Result != history.RolledBack
	})
	if len(all) == 0 || all[len(all)-1].Imported == history.FromRecord {
		return []history.Revision{fromRecord}, nil
	}
	for i, r := range slices.Backward(all) {
		if r.Result == history.Done {
			return all[i:], nil
		}
	}
	return all[len(all)-1:], nil
}

func parseRecordedImages(r history.Revision) (override.Images, error) {
	var arguments []string
	for _, o := range r.Overrides {
		if o.Image != "" {
			arguments = append(arguments, o.Key+"="+o.Image)
		}
	}
	return override.ParseImages(arguments)
}

// checkDeletionHooks refuses a destroy whose hooks differ from the installed ones, if the run lacks or changes a
// recorded value. Other differences, such as a newer chart, give a warning.
func checkDeletionHooks(p *Planned, installed installedRevisions) error {
	for _, r := range p.results {
		changed := p.releases().ListChangedDeletionHooks(p.Plan, r.Manifest)
		if len(changed) == 0 {
			continue
		}
		_, err := p.hashKey()
		if isFailedRequest(err) { // a changed value would pass by its name
			return fmt.Errorf("check the deletion hooks of manifest %s: %w\nnothing was deleted: run the command again",
				r.Manifest, err)
		}
		text := fmt.Sprintf("manifest %s: these deletion hooks differ from the installed ones: %s",
			r.Manifest, wording.List(changed, maxRefusals))
		listUnmatched := func(revision history.Revision) []string {
			return listUnmatchedOverrides(revision.Overrides, p.loaded.Overrides.Items(), p.hasher.Key)
		}
		matchesFlags := func(revision history.Revision) bool { return len(listUnmatched(revision)) == 0 }
		if !slices.ContainsFunc(installed[r.Manifest], matchesFlags) {
			return host.Refuse("%s\nthis run lacks or changes %s of the last apply. Repeat these flags with their values, "+
				"or use --no-hooks to delete without hooks\nnothing was deleted", text, wording.List(listUnmatched(installed[r.Manifest][0]), maxOverridesInText))
		}
		p.Plan.Warnings = append(p.Plan.Warnings, text+". They run as the chart renders them now")
	}
	return nil
}

// listUnmatchedOverrides names the recorded values and files that given lacks, or has with other content. Without
// a hash or its key, the name decides.
func listUnmatchedOverrides(recorded []history.Override, given []override.Item, key []byte) (names []string) {
	for _, o := range recorded {
		wanted := override.Item{Flag: o.Flag, Key: o.Key}
		matches := func(item override.Item) bool {
			if o.Hash == "" || len(key) == 0 {
				return normalizeOverride(item.String()) == normalizeOverride(wanted.String())
			}
			isFile := item.Flag == override.FlagValues && o.Flag == override.FlagValues // its path may change
			wanted.Value = item.Value
			return (isFile || normalizeOverride(item.String()) == normalizeOverride(wanted.String())) &&
				wanted.Hash(key) == o.Hash
		}
		if o.Flag != override.FlagImage && !slices.ContainsFunc(given, matches) {
			names = append(names, wanted.String())
		}
	}
	return names
}
