package effects

import (
	"cmp"
	"context"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// grants has the roles that are bound to each subject, at one moment.
type grants struct {
	roles map[object.Ref][]object.Ref
	find  func(context.Context, object.Ref) (map[string]any, error)
}

// indexGrants returns the grants of live bindings before and after the plan.
func (s *linkSearch) indexGrants(live ...view.Bodies) (before, after grants) {
	before = grants{map[object.Ref][]object.Ref{}, s.FindBefore}
	after = grants{map[object.Ref][]object.Ref{}, s.FindAfter}
	for _, all := range live {
		for ref, body := range all {
			before.add(ref, body)
			if s.FindChange(ref) == nil {
				after.add(ref, body)
			}
		}
	}
	for _, c := range s.ListChanges() {
		after.add(c.Ref, c.After)
	}
	return before, after
}

func (g grants) add(ref object.Ref, body map[string]any) {
	if isBinding(ref) {
		b := readBinding(ref, body)
		for _, subject := range b.subjects {
			g.roles[subject] = append(g.roles[subject], b.role)
		}
	}
}

// hasRights ignores the rights that all accounts of the cluster have. An unreadable role counts as rights.
func (s *linkSearch) hasRights(ctx context.Context, g grants, account object.Ref) bool {
	roles := slices.Concat(g.roles[account], g.roles[newRef(groupKind, "", "system:serviceaccounts:"+account.Namespace)])
	return slices.ContainsFunc(roles, func(ref object.Ref) bool {
		role, err := g.find(ctx, ref)
		s.noteFailure(err)
		return s.isFailure(err) || len(fields.MapsAt(role, "rules")) > 0 || role["aggregationRule"] != nil
	})
}

// findEndangeredAccounts returns the accounts that lose a binding or a role of the plan, or get a workload
// from another account. Each has the changes that cause it.
func (s *linkSearch) findEndangeredAccounts() map[object.Ref][]*view.Change {
	accounts := map[object.Ref][]*view.Change{}
	for _, ref := range sortRefs(s.ListAllKnown()) {
		body := s.FindKnown(ref)
		c := s.FindChange(ref)
		if c != nil && c.DiffersInPod("serviceAccountName") {
			account := readAccount(ref, kinds.PodSpec(ref, c.After))
			accounts[account] = append(accounts[account], c)
		}
		if !isBinding(ref) {
			continue
		}
		b := readBinding(ref, body)
		role := s.FindChange(b.role)
		if role != nil && len(fields.MapsAt(role.After, "rules")) == 0 {
			c = role
		} else if c == nil || (!c.DiffersAt("subjects") && !c.DiffersAt("roleRef")) {
			continue
		}
		for _, subject := range b.subjects {
			if subject.GroupKind() == kinds.ServiceAccount && !s.Deletes(subject) {
				accounts[subject] = append(accounts[subject], c)
			}
		}
	}
	return accounts
}

// findLostRights notes the workloads whose account has rights now, and none after the plan. Nothing shows whether
// their Pods use those rights.
func (s *linkSearch) findLostRights(ctx context.Context) (out []finding) {
	accounts := s.findEndangeredAccounts()
	namespaces := sets.New[string]()
	if s.comparesFiles || len(accounts) == 0 {
		return nil
	}
	_, inFiles := s.indexGrants(s.ListAllKnown())
	for _, account := range sortRefs(accounts) {
		if !s.hasRights(ctx, inFiles, account) && !s.Deletes(newRef(kinds.Namespace, "", account.Namespace)) {
			s.suspect = cmp.Or(s.suspect, accounts[account][0])
			namespaces.Insert(account.Namespace)
		}
	}
	if len(namespaces) == 0 {
		return nil
	}
	wide, err := s.ListBefore(ctx, kinds.ClusterRoleBinding, "")
	narrow, narrowErr := s.ListBefore(ctx, kinds.RoleBinding, "")
	if err == nil {
		err = narrowErr
	}
	if s.isFailure(err) {
		s.noteFailure(err)
		return nil
	}
	before, after := s.indexGrants(wide, narrow)
	for _, namespace := range sets.List(namespaces) {
		residents, err := s.listResidents(ctx, namespace)
		s.noteFailure(err) // the workloads of the plan are still judged
		for _, ref := range sortRefs(residents) {
			old := readAccount(ref, fields.MapAt(residents[ref].before, "spec"))
			account := readAccount(ref, fields.MapAt(residents[ref].after, "spec"))
			if accounts[account] == nil || s.hasRights(ctx, after, account) || !s.hasRights(ctx, before, old) {
				continue
			}
			f := inform(ref, "loses all its permissions: ServiceAccount %s will have none", account.Name).causedBy(accounts[account]...)
			f.mayRepeat = true
			out = append(out, f)
		}
	}
	return out
}
