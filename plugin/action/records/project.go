package records

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// projectClashAdvice lets two projects use one cluster.
const projectClashAdvice = "give the manifest another name, or store this file's records elsewhere with spec.recordNamespace"

// CheckProject refuses the record of another project. Otherwise the run would delete its objects, since they aren't in
// this file. If the record lists one of the built objects, the error also says how to take it over.
func (k *Lookup) CheckProject(ctx context.Context, rec *state.Record, built ...object.Object) error {
	file := k.Loaded.File
	project := k.Loaded.Project()
	if !file.DescribesProject || rec.Project == "" || rec.Project == project {
		return nil
	}
	own := "has no spec.project"
	takeover := "If the file belongs to that project, add spec.project: " + rec.Project
	if project != "" {
		own = "belongs to project " + project
		takeover = "If the project was renamed, run: " + k.Describe(ctx, rec.Address()).Command("state migrate", "--project", project)
	}
	advice := projectClashAdvice
	isShared := func(o object.Object) bool {
		_, isListed := rec.Find(o.Ref())
		return isListed && o.Ref().GroupKind() != kinds.Namespace
	}
	if slices.ContainsFunc(built, isShared) {
		advice += ". " + takeover
	}
	return host.Refuse("%s: the record of manifest %s belongs to project %s, but this file %s: %s",
		file.Path, rec.Manifest, rec.Project, own, advice)
}
