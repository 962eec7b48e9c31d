package records

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// CheckProject refuses the record of another project. Otherwise the run would delete its objects,
// since they aren't in this file.
func (k *Lookup) CheckProject(ctx context.Context, rec *state.Record) error {
	const conflict = "%s: the record of manifest %s belongs to project %s, but this file "
	file := k.Loaded.File
	project := k.Loaded.Project()
	if !file.DescribesProject || rec.Project == "" || rec.Project == project {
		return nil
	}
	if project == "" {
		return host.Refuse(conflict+"has no spec.project: rename the manifest, or add spec.project: %[3]s if the file belongs to that project",
			file.Path, rec.Manifest, rec.Project)
	}
	command := k.Describe(ctx, rec.Address()).Command("state migrate", "--project", project)
	return host.Refuse(conflict+"belongs to project %s: rename the manifest, or if the project was renamed, run: %s",
		file.Path, rec.Manifest, rec.Project, project, command)
}
