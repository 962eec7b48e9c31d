package run

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// findStrays returns the other records of a manifest that -e can't select. They have no environment, or
// one that the file no longer declares.
func (k *Lookup) findStrays(rec *state.Record) []state.Address {
	return slices.DeleteFunc(slices.Clone(rec.Siblings), func(at state.Address) bool {
		if _, isDeclared := k.Store.Namespaces[at.Environment]; isDeclared || at.Environment == "" || k.loaded.File == nil {
			return at.Environment != ""
		}
		l, err := k.loadEnvironment(at.Environment) // its name may be a template
		return l != nil || err != nil
	})
}

// continueRecords gives an environment without a record the stray record whose objects its files build.
// It reports whether there is one.
func (p *Prepared) continueRecords(ctx context.Context, results []build.Result) (found bool, err error) {
	for _, r := range results {
		rec := p.records[r.Manifest]
		if rec == nil || rec.Exists || rec.Environment == "" {
			continue
		}
		var built []object.Ref
		for _, o := range r.Objects {
			built = append(built, o.Ref())
		}
		for _, at := range p.lookup.findStrays(rec) {
			old, err := p.lookup.Reader.Read(ctx, at)
			if err != nil {
				return false, err
			}
			if next := rec.Continue(old, built, p.loaded.Target().Namespace); next != nil {
				p.records[r.Manifest], found = next, true
				break
			}
		}
	}
	return found, nil
}

// announceStrays adds the records that an environment continues to a plan. It warns about the others at
// the first run of an environment, and if the run prunes.
func (p *Prepared) announceStrays(current *plan.Plan, prunes bool) {
	for i, m := range current.Manifests {
		rec := m.Record
		if rec == nil || rec.Environment == "" {
			continue
		}
		former, _, continues := rec.FormerEnvironment()
		if continues {
			current.Manifests[i].Repair = fmt.Sprintf("environment %s continues the record %s", rec.Environment, describeStray(former))
			current.Notes = append(current.Notes, fmt.Sprintf("manifest %s: %s", m.Name, current.Manifests[i].Repair))
		}
		if continues || prunes || !rec.Exists {
			current.Warnings = append(current.Warnings, p.lookup.describeStrays(rec)...)
		}
	}
}

func (k *Lookup) describeStrays(rec *state.Record) (texts []string) {
	for _, at := range k.findStrays(rec) {
		texts = append(texts, fmt.Sprintf("manifest %s also has a record %s, whose objects stay. If they belong to %s, run: %s state rename %s %s%s",
			rec.Manifest, describeStray(at.Environment), rec.Environment, k.host.Program,
			QuoteArgument(at.Manifest+"/"+at.Environment), QuoteArgument(rec.Address().String()), k.Store.ClusterFlags))
	}
	return texts
}

func describeStray(environment string) string {
	if environment == "" {
		return "without an environment"
	}
	return "of the former environment " + environment
}

// findUnnamedEnvironments returns the selected records that have an environment, in a run without -e.
func (p *Prepared) findUnnamedEnvironments() (all []*state.Record) {
	for _, r := range p.results {
		if rec := p.records[r.Manifest]; rec != nil && p.loaded.Selected[r.Manifest] && rec.Environment != "" && p.loaded.source.Environment == "" {
			all = append(all, rec)
		}
	}
	return all
}

// checkUnnamedEnvironments refuses files without -e in another context or namespace than their record's
// environment has.
func (p *Prepared) checkUnnamedEnvironments() error {
	current := p.client.Context().Context
	namespace, _ := p.client.Namespace()
	for _, rec := range p.findUnnamedEnvironments() {
		l, err := p.lookup.loadEnvironment(rec.Environment)
		if err != nil {
			return err
		}
		wanted := cmp.Or(l, &Loaded{}).Target()
		if p.host.TypedNamespace != "" {
			wanted.Namespace = cmp.Or(wanted.Namespace, p.recordedIn[rec.Manifest])
		}
		for _, c := range [][3]string{{"context", wanted.Context, current}, {"namespace", wanted.Namespace, namespace}} {
			if c[1] != "" && c[1] != c[2] {
				return refusal("manifest %s is recorded for environment %s, which has the %s %s, but this run has %s: use -e to choose an environment",
					rec.Manifest, rec.Environment, c[0], c[1], c[2])
			}
		}
	}
	return nil
}
