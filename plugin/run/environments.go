package run

import (
	"cmp"
	"context"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/inspect/records"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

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
		for _, at := range p.lookup.FindStrays(rec) {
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
			current.Manifests[i].Repair = fmt.Sprintf("environment %s continues the record %s", rec.Environment, records.DescribeStray(former))
			current.Notes = append(current.Notes, fmt.Sprintf("manifest %s: %s", m.Name, current.Manifests[i].Repair))
		}
		if continues || prunes || !rec.Exists {
			current.Warnings = append(current.Warnings, p.lookup.DescribeStrays(rec)...)
		}
	}
}

// findUnnamedEnvironments returns the selected records that have an environment, in a run without -e.
func (p *Prepared) findUnnamedEnvironments() (all []*state.Record) {
	for _, r := range p.results {
		if rec := p.records[r.Manifest]; rec != nil && p.loaded.Selected[r.Manifest] && rec.Environment != "" && p.loaded.Source.Environment == "" {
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
		l, err := p.lookup.LoadEnvironment(rec.Environment)
		if err != nil {
			return err
		}
		wanted := cmp.Or(l, input.Source{}.WithoutFiles()).Target()
		if p.host.TypedNamespace != "" {
			wanted.Namespace = cmp.Or(wanted.Namespace, p.recordedIn[rec.Manifest])
		}
		for _, c := range [][3]string{{"context", wanted.Context, current}, {"namespace", wanted.Namespace, namespace}} {
			if c[1] != "" && c[1] != c[2] {
				return host.Refuse("manifest %s is recorded for environment %s, which has the %s %s, but this run has %s: use -e to choose an environment",
					rec.Manifest, rec.Environment, c[0], c[1], c[2])
			}
		}
	}
	return nil
}

// includeUnclearEntries implements --change-namespace for entries that may belong to another environment.
func (p *Prepared) includeUnclearEntries() {
	for i, in := range p.inputs {
		if in.Record != nil {
			p.inputs[i].Record = in.Record.WithUnclear()
			p.records[in.Manifest] = p.inputs[i].Record
		}
	}
}
