package run

import (
	"context"
	"errors"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// askForRights starts the requests for the rights that the plan needs. Its result waits for the missing ones.
func askForRights(ctx context.Context, compared *objectPlan, toLock []plan.Manifest, more []cluster.Permission) func() ([]cluster.Permission, error) {
	required := slice.Reject(compared.Plan.Objects, func(o *plan.Object) bool { return o.IsOptional })
	needed := slices.Concat(recordRights(toLock), markRights(compared.Plan.Manifests), objectRights(required), more)
	return cluster.ReadAhead(func() ([]cluster.Permission, error) { return compared.conn.lookup.FindMissingRights(ctx, needed) })
}

// findMissingRights returns an obstacle if the user lacks a right for the planned writes, and the run can't grant it.
// isPrediction is set if no run follows at once. The plan then gets a remark, as it does for a right that the run may
// grant.
func findMissingRights(
	ctx context.Context, compared *objectPlan, awaitRights func() ([]cluster.Permission, error), isPrediction bool,
) (plan.Obstacles, error) {
	missing, err := awaitRights()
	if err != nil && ctx.Err() == nil {
		compared.review.Findings.Add(plan.NotChecked(plan.TypePermission, "the permissions for this run can't be checked: %s", err))
		return nil, nil
	}
	if err != nil || len(missing) == 0 {
		return nil, err
	}
	found := describeMissingRights(compared.Plan, missing)
	mayGet := mayGrantRights(ctx, compared, missing)
	if isPrediction || mayGet {
		text := strings.TrimSpace(strings.ReplaceAll(found.Message, "\n", "\n  ") + "\n" + found.Remedy)
		compared.review.Findings.Add(plan.Caution(plan.TypePermission, "%s", text))
	}
	if mayGet {
		return nil, nil
	}
	return plan.Obstacles{found}, nil
}

func describeMissingRights(p *plan.Plan, missing []cluster.Permission) plan.Obstacle {
	found := plan.Obstacle{Type: plan.ObstaclePermission}
	found.Message = "forbidden: this run needs permissions that you don't have (see " + manual.RBAC + "):"
	for _, right := range missing {
		found.Message += "\ncannot " + right.String()
	}
	if slices.ContainsFunc(missing, func(right cluster.Permission) bool { return right.Namespace == state.Namespace }) {
		found.Remedy = state.RecordNamespaceAdvice
	}
	mayBeMissing := func(needed cluster.Permission) bool { // one missing right stands for all names
		return slices.ContainsFunc(missing, func(right cluster.Permission) bool {
			right.Name = needed.Name
			return right == needed
		})
	}
	for _, m := range p.Manifests {
		objects := slice.Filter(p.Objects, func(o *plan.Object) bool { return o.Manifest == m.Name })
		needed := slices.Concat(recordRights([]plan.Manifest{m}), markRights([]plan.Manifest{m}), objectRights(objects), readRights(objects))
		if slices.ContainsFunc(needed, mayBeMissing) {
			found.Manifests = append(found.Manifests, m.Name)
		}
	}
	return found
}

// recordRights lists the rights to lock and to write records.
func recordRights(manifests []plan.Manifest) []cluster.Permission {
	var out []cluster.Permission
	var recordNamespace state.RecordNamespace
	add := func(verb, resource, name string) {
		out = append(out, cluster.Permission{
			Verb:      verb,
			Resource:  schema.ParseGroupResource(resource),
			Namespace: recordNamespace.String(),
			Name:      name,
		})
	}
	for _, m := range manifests {
		if m.Record == nil {
			continue
		}
		recordNamespace = m.Record.RecordNamespace
		add("create", "leases.coordination.k8s.io", "")
		add("update", "configmaps", state.StateName(m.Record.Address().Name()))
		if !m.Record.Exists {
			add("create", "configmaps", "")
			add("create", "secrets", "")
		}
	}
	return out
}

// markRights lists the rights to mark the Secrets that stay with PVCs. A run that can't remove a mark only warns.
func markRights(manifests []plan.Manifest) (rights []cluster.Permission) {
	for _, m := range manifests {
		for _, secret := range m.KeptSecrets.ListMarked() {
			rights = append(rights, cluster.Permission{
				Verb:      "patch",
				Resource:  schema.GroupResource{Resource: "secrets"},
				Namespace: secret.Ref.Namespace,
				Name:      secret.Ref.Name,
			})
		}
	}
	return rights
}

// readRights lists the rights to compare the objects of the files that the user couldn't read. Many users may not read
// Secrets, so only such a Secret fails.
func readRights(objects []*plan.Object) (rights []cluster.Permission) {
	for _, o := range objects {
		if errors.Is(o.Err, plan.ErrUnreadable) && o.Ref.GroupKind() != kinds.Secret {
			rights = append(rights, newRight("get", o))
		}
	}
	return rights
}

// objectRights lists the rights for the planned writes. It skips kinds that aren't served yet.
func objectRights(objects []*plan.Object) []cluster.Permission {
	applies := map[plan.Op][]string{
		plan.OpCreate: {"create", "patch"}, plan.OpUpdate: {"patch"}, plan.OpAdopt: {"patch"},
		plan.OpReplace: {"delete", "create", "patch"}, plan.OpDelete: {"delete"},
	}
	puts := map[plan.Op][]string{
		plan.OpCreate: {"create"}, plan.OpUpdate: {"update"}, plan.OpReplace: {"delete", "create"}, plan.OpDelete: {"delete"},
	}
	var out []cluster.Permission
	for _, o := range objects {
		if !o.MappingKnown {
			continue
		}
		verbs := applies[o.Op]
		if o.Mapping.SupportsOnlyPut() {
			verbs = puts[o.Op]
		}
		for _, verb := range verbs {
			out = append(out, newRight(verb, o))
		}
	}
	return out
}

func newRight(verb string, o *plan.Object) cluster.Permission {
	right := cluster.Permission{Verb: verb, Resource: o.Mapping.GVR.GroupResource(), Namespace: o.Ref.Namespace, Name: o.Ref.Name}
	if right.Resource == (schema.GroupResource{Resource: "namespaces"}) {
		right.Namespace = right.Name // a Role in the Namespace can grant it
	}
	return right
}
