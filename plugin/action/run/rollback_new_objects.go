package run

import (
	"context"
	"errors"
	"fmt"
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
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// findForbiddenDeletions returns the deletions that the user may not send. If the server doesn't say, findMissingRights
// reports that.
func (conn *connection) findForbiddenDeletions(ctx context.Context, deletions []*plan.Object) sets.Set[object.Ref] {
	forbidden := sets.New[object.Ref]()
	missing, err := conn.lookup.FindMissingRights(ctx, objectRights(deletions))
	if err != nil || len(missing) == 0 {
		return forbidden
	}
	for _, o := range deletions { // the first answer only names one object of a kind
		missing, err = conn.lookup.FindMissingRights(ctx, []cluster.Permission{newRight("delete", o)})
		if err == nil && len(missing) > 0 {
			forbidden.Insert(o.Ref)
		}
	}
	return forbidden
}

// refuseIncomplete returns the refusal with which a rollback ends after its writes, or nil.
func (r *Rollback) refuseIncomplete() error {
	restoration := r.current.restoration
	var all []error
	if refs := restoration.ListUnrestored(r.Plan(), r.options.Plan.Only); len(refs) > 0 {
		all = append(all, fmt.Errorf("these objects don't return to %s: %s", r.current.describeDestination(), wording.List(refs, maxRefusals)))
	}
	if running := restoration.ListRunningJobs(); len(running) > 0 && (r.own.DeletesNew || r.options.Plan.Prune) {
		all = append(all, fmt.Errorf("these Jobs of later revisions still run: %s", wording.List(running, maxRefusals)))
	}
	if err := errors.Join(append(all, r.refuseNewObjects())...); err != nil {
		return host.Refuse("%w", err)
	}
	return nil
}

// explainNoPrune returns why no printed command may have --prune, or "".
func (r *Rollback) explainNoPrune() string {
	isLeftOut := func(o *plan.Object) bool {
		return !o.IsRemovedFromFiles() && kinds.IsWorkload(o.Ref) && o.Op != plan.OpNone
	}
	isRefused := func(o *plan.Object) bool {
		return !o.IsRemovedFromFiles() && o.Remedy == "" && !o.Ownership.HasRival && (o.Op.IsRefusal() || o.Op == plan.OpError)
	}
	switch {
	case len(r.current.restoration.ListRunningJobs()) > 0:
		return "Roll back again after the Jobs have finished"
	case slices.ContainsFunc(r.Plan().Omitted, isLeftOut), slices.ContainsFunc(r.Plan().Objects, isRefused):
		return "They may still be needed, since other objects aren't restored"
	}
	return ""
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
	if why := r.explainNoPrune(); why != "" {
		return fmt.Errorf("objects of later revisions stay: %s\n%s", wording.List(staying, maxRefusals), why)
	}
	advice := "The next command deletes them, and may delete new Secrets too. To keep them, use --prune=false"
	if slices.ContainsFunc(staying, prune.IsProtected) {
		advice += ". PVCs, volumes and Namespaces also need --prune-protected, and CRDs always stay"
	}
	lines := r.conn.targets.newFormatter(r.options.Plan.FieldManager).Format(commands...)
	return fmt.Errorf("objects of later revisions stay: %s\n%s\nNext: %s",
		wording.List(staying, maxRefusals), advice, strings.Join(lines, "\nNext: "))
}
