package run

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/run/rollback"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// planWithDeletions plans a rollback that deletes new objects without --prune. Each further plan spares more of them,
// since an object that stays may need others.
func (restorer restorePlanner) planWithDeletions(ctx context.Context, conn *connection, added *rollback.NewObjects) (*restorePlan, error) {
	restorer.policy.Spared = added.Spared
	for {
		restorer.policy.Prune = added.HasDeletions()
		p, err := restorer.plan(ctx, conn)
		if err != nil {
			return nil, err
		}
		if !added.SpareBlocked(p.compared.Plan, p.compared.findForbiddenDeletions(ctx)) {
			return p, nil
		}
	}
}

// findForbiddenDeletions returns the planned deletions that the user may not send. If the server doesn't say, findMissingRights
// reports that.
func (compared *objectPlan) findForbiddenDeletions(ctx context.Context) sets.Set[object.Ref] {
	deletions := slice.Filter(compared.Plan.Objects, func(o *plan.Object) bool { return o.Op == plan.OpDelete })
	forbidden := sets.New[object.Ref]()
	missing, err := compared.conn.lookup.FindMissingRights(ctx, objectRights(deletions))
	if err != nil || len(missing) == 0 {
		return forbidden
	}
	for _, o := range deletions { // the first answer only names one object of a kind
		missing, err = compared.conn.lookup.FindMissingRights(ctx, []cluster.Permission{newRight("delete", o)})
		if err == nil && len(missing) > 0 {
			forbidden.Insert(o.Ref)
		}
	}
	return forbidden
}

// refuseNewObjects returns the refusal with which a rollback ends if objects of later revisions stay, or nil.
func (r *Rollback) refuseNewObjects() error {
	p := r.current
	if p.added == nil {
		return nil
	}
	var staying []object.Ref
	var commands []rollback.Command
	for _, step := range p.steps {
		undone := p.added.ListUndone(p.compared.Plan, step.Manifest)
		if len(undone) == 0 {
			continue
		}
		staying = append(staying, undone...)
		flags := []string{"--to", strconv.Itoa(step.To.Number), string(plan.Prune)}
		if r.own.KeepSecrets {
			flags = append(flags, "--keep-current-secrets")
		}
		if len(p.compared.Plan.Omitted) > 0 { // the user's selection stays
			var names []string
			for _, ref := range undone {
				names = append(names, ref.Kind+"/"+ref.Name)
			}
			flags = append(flags, "--diff-filter", formatFilter(selectingFilter, names))
		}
		commands = append(commands, rollback.Command{Manifests: []string{step.Manifest}, Flags: flags})
	}
	if len(staying) == 0 {
		return nil
	}
	advice := "The next command deletes them, and may delete new Secrets too. To keep them, use --prune=false"
	if slices.ContainsFunc(staying, prune.IsProtected) {
		advice += ". PVCs, volumes and Namespaces also need --prune-protected, and CRDs always stay"
	}
	lines := r.conn.targets.newFormatter(r.options.Plan.FieldManager).Format(commands...)
	return host.Refuse("objects of later revisions stay: %s\n%s\nNext: %s",
		wording.List(staying, maxRefusals), advice, strings.Join(lines, "\nNext: "))
}
