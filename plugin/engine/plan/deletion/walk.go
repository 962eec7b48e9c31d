package deletion

import (
	"context"
	"maps"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster/pods"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// maxParallelLists limits the kinds of a Namespace that are listed at the same time.
const maxParallelLists = 16

// cascade has the objects that the cluster deletes together with one object of the plan.
type cascade struct {
	members []member
	// isPartial is set if a kind in a Namespace or the objects of a definition can't be listed.
	isPartial bool
	// claimsErr is the denial of a list that the search for the object's claims needs.
	claimsErr error
}

// member is a live object. Only claims are complete: the others have their metadata.
type member struct {
	*unstructured.Unstructured
	ref object.Ref
	// isOwned is set if it goes with an owner or an Application, and not with a Namespace or a definition.
	isOwned bool
}

func newMembers(kind schema.GroupKind, objects []*unstructured.Unstructured) (members []member) {
	for _, u := range objects {
		members = append(members, member{
			Unstructured: u,
			ref: object.Ref{
				Group:     kind.Group,
				Kind:      kind.Kind,
				Namespace: u.GetNamespace(),
				Name:      u.GetName(),
			},
		})
	}
	return members
}

// KindLister lists the kinds of a cluster. cluster.Client implements it.
type KindLister interface {
	RefreshNamespacedKinds(ctx context.Context) (kinds []cluster.Mapping, unread []error)
}

// walk finds the cascade of each deleted or replaced object. It also looks into a Namespace or a definition
// whose deletion the user hasn't allowed yet.
func walk(ctx context.Context, c *check) {
	for _, o := range c.plan.Objects {
		switch {
		case !isChecked(o):
		case kinds.IsDefinition(o.Ref):
			kind := kinds.ReadDefinition(o.Live).GroupKind
			found, err := c.list(ctx, kind, "")
			c.addContents(o, found, err)
		case o.Ref.GroupKind() == kinds.Namespace:
			c.walkNamespace(ctx, o, o.Ref.Name)
		}
	}
	lost := c.findLosses()
	scopes := c.groupOwners()
	seen := sets.New[types.UID]()
	for _, namespace := range slices.Sorted(maps.Keys(scopes)) {
		for _, m := range c.listCandidates(ctx, namespace, scopes[namespace]) {
			if !seen.Has(m.GetUID()) && m.GetDeletionTimestamp() == nil && !isEphemeralClaim(m) {
				c.addOwned(ctx, lost, m, scopes)
			}
			seen.Insert(m.GetUID())
		}
	}
}

func (c *check) addContents(o *plan.Object, found []member, err error) {
	found = slice.Filter(found, func(m member) bool { return !state.IsSecretHistory(m.ref) }) // it only serves the other contents
	taken := c.cascades[o]
	taken.members = append(taken.members, found...)
	taken.isPartial = taken.isPartial || cluster.JudgeRead(err) != cluster.ReadAnswered
	c.cascades[o] = taken
	c.reportUnknown(o, "", err)
}

func (c *check) walkNamespace(ctx context.Context, o *plan.Object, namespace string) {
	served, unread := c.listKinds()
	for _, err := range unread {
		c.addContents(o, nil, err)
	}
	found := make([][]member, len(served))
	failures := cluster.TryEachBounded(maxParallelLists, served, func(i int, m cluster.Mapping) (err error) {
		found[i], err = c.list(ctx, m.GVK.GroupKind(), namespace)
		return err
	})
	for i := range served {
		c.addContents(o, found[i], failures[i])
		if served[i].GVK.GroupKind() == kinds.PersistentVolumeClaim {
			c.reportUnlistedClaims(o, "", failures[i])
		}
	}
}

// scope has the deleted objects that may own objects in one namespace.
type scope struct {
	all []*plan.Object
	// custom are those for which an operator may have made a chain of objects.
	custom []*plan.Object
}

// groupOwners returns the scopes by namespace. A cluster-scoped resource of an operator may own objects
// anywhere, so its namespace is "".
func (c *check) groupOwners() map[string]scope {
	scopes := map[string]scope{}
	for _, o := range c.plan.Objects {
		if !isCascading(o) {
			continue
		}
		namespaces := sets.New[string]()
		if kinds.IsDefinition(o.Ref) {
			for _, m := range c.cascades[o].members {
				namespaces.Insert(m.ref.Namespace)
			}
		} else {
			namespaces.Insert(o.Ref.Namespace)
		}
		for namespace := range namespaces {
			s := scopes[namespace]
			s.all = append(s.all, o)
			if isCustom(o.Ref) || kinds.IsDefinition(o.Ref) {
				s.custom = append(s.custom, o)
			}
			scopes[namespace] = s
		}
	}
	return scopes
}

// listCandidates returns the objects whose owners matter: those of the plan, and those of the kinds that a guard protects.
func (c *check) listCandidates(ctx context.Context, namespace string, s scope) []member {
	guarded := []schema.GroupKind{kinds.PersistentVolumeClaim}
	if c.Policy.KeepUsed {
		guarded = append(guarded, kinds.Secret, kinds.ConfigMap, kinds.ServiceAccount)
	}
	if c.Policy.KeepUsed && len(s.custom) > 0 {
		guarded = append(guarded, kinds.Service)
	}
	if len(s.custom) > 0 {
		guarded = append(guarded, kinds.VolumeSnapshot)
	}
	if namespace == "" {
		s.all = s.custom
		guarded = append(guarded, kinds.Namespace)
	}
	if len(s.all) == 0 {
		guarded = nil
	}
	found := make([][]member, len(guarded))
	failures := cluster.TryEach(guarded, func(i int, kind schema.GroupKind) (err error) {
		found[i], err = c.list(ctx, kind, namespace)
		return err
	})
	for i, err := range failures {
		if err != nil {
			c.reportUnlisted(guarded[i], namespace, s, err)
		}
	}
	return slices.Concat(slices.Concat(found...), c.listOperatorObjects(ctx, namespace, s), c.listOwnedInPlan()[namespace])
}

func (c *check) reportUnlisted(kind schema.GroupKind, namespace string, s scope, err error) {
	name := kind.Kind + "s"
	report := func(o *plan.Object, question string) { c.reportUnknown(o, question, err) }
	if kind == kinds.PersistentVolumeClaim {
		name = "PVCs"
		report = func(o *plan.Object, question string) { c.reportUnlistedClaims(o, question, err) }
	}
	for _, o := range s.all {
		report(o, "")
	}
	for _, o := range s.custom { // the other kinds rarely own such objects
		report(o, name+" that are deleted with their owner"+describePlace(namespace))
	}
}

// reportUnlistedClaims is reportUnknown for the search for claims. If checkClaims will refuse the object, its reason
// names the missing permission.
func (c *check) reportUnlistedClaims(o *plan.Object, question string, err error) {
	if cluster.JudgeRead(err) == cluster.ReadDenied {
		taken := c.cascades[o]
		taken.claimsErr = err
		c.cascades[o] = taken
	}
	if c.hasUnlistedClaims(o) && !c.Policy.PruneProtected {
		question = ""
	}
	c.reportUnknown(o, question, err)
}

// indexOwned returns the live objects of a plan that have owners, by namespace. The namespace "" has all.
func indexOwned(p *plan.Plan) map[string][]member {
	index := map[string][]member{}
	for _, o := range slices.Concat(p.Objects, p.Omitted) {
		m := member{Unstructured: &unstructured.Unstructured{Object: o.Live}, ref: o.Ref}
		if len(m.GetOwnerReferences()) > 0 {
			index[""] = append(index[""], m)
			index[o.Ref.Namespace] = append(index[o.Ref.Namespace], m)
		}
	}
	return index
}

// addOwned adds an object to the cascades of its owners, if the run deletes all of them.
func (c *check) addOwned(ctx context.Context, lost losses, m member, scopes map[string]scope) {
	suspects := scopes[m.ref.Namespace].custom
	isClaim := m.ref.GroupKind() == kinds.PersistentVolumeClaim
	if isClaim {
		suspects = scopes[m.ref.Namespace].all
	}
	depth := pods.MaxOwners
	if len(suspects)+len(scopes[""].custom) == 0 {
		depth = 0 // only the direct owners
	}
	roots, _, err := lost.FindRoots(ctx, m.Unstructured, lost.roots, depth)
	if err != nil {
		for _, o := range slices.Concat(suspects, scopes[""].custom) {
			if isClaim {
				c.reportUnlistedClaims(o, "the owners of PVCs"+describePlace(m.ref.Namespace), err)
			} else {
				c.reportUnknown(o, "", err)
			}
		}
	}
	m.isOwned = true
	for _, o := range slices.Compact(roots) {
		c.addContents(o, []member{m}, nil)
		if m.ref.GroupKind() == kinds.Namespace {
			c.walkNamespace(ctx, o, m.ref.Name)
		}
	}
}

func describePlace(namespace string) string {
	if namespace == "" {
		return ""
	}
	return " in namespace " + namespace
}

func (c *check) list(ctx context.Context, kind schema.GroupKind, namespace string) ([]member, error) {
	read := c.Pods.ListMetadata
	if kind == kinds.PersistentVolumeClaim || kind == kinds.VolumeSnapshot { // many clusters have no snapshots
		read = c.Pods.ListKind
	}
	objects, err := read(ctx, kind, namespace)
	return newMembers(kind, objects), err
}
