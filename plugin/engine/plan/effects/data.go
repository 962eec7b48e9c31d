package effects

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/prune"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/view"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// findDataLoss reports workloads that leave their data behind, and volumes that are destroyed.
func findDataLoss(ctx context.Context, cv *clusterView) []finding {
	var out []finding
	left := &departures{clusterView: cv, refs: cv.indexDeparted(), services: sync.OnceValue(cv.indexServices)}
	for _, c := range cv.ListChanges() {
		if kinds.IsWorkload(c.Ref) && c.After != nil {
			out = append(out, cv.checkStorage(ctx, c, left)...)
		}
		if kinds.IsApplication(c.Ref) && c.Op == plan.OpUpdate {
			out = append(out, cv.checkApplication(ctx, c)...)
			continue
		}
		if cv.plan.IsOfHelm {
			out = append(out, cv.checkUnguardedData(ctx, c)...)
			continue
		}
		out = append(out, cv.checkDeletedClaims(ctx, c)...)
	}
	return out
}

// storage is a volume that is backed by claims, or that starts empty in each Pod.
type storage struct {
	name, namespace string
	mounts          []string
	// claims has one name for each Pod of a StatefulSet if template is set.
	claims   []string
	template map[string]any
}

func listClaimTemplates(body map[string]any) []map[string]any {
	return fields.MapsAt(fields.MapAt(body, "spec"), "volumeClaimTemplates")
}

func listStorage(ref object.Ref, body map[string]any) []storage {
	var all []storage
	pod := kinds.PodSpec(ref, body)
	mounts := links.IndexMounts(pod)
	seen := map[string]bool{}
	add := func(s storage) {
		s.namespace = ref.Namespace
		for _, mount := range mounts[s.name] {
			s.mounts = append(s.mounts, fields.TextAt(mount, "mountPath"))
		}
		if !seen[s.name] {
			all = append(all, s)
			seen[s.name] = true
		}
	}
	for _, template := range listClaimTemplates(body) {
		s := storage{name: fields.TextAt(template, "metadata", "name"), template: template}
		for _, ordinal := range kinds.ListOrdinals(body) {
			s.claims = append(s.claims, fmt.Sprintf("%s-%s-%d", s.name, ref.Name, ordinal))
		}
		add(s)
	}
	for _, volume := range fields.MapsAt(pod, "volumes") {
		s := storage{name: fields.TextAt(volume, "name")}
		claim := fields.TextAt(volume, "persistentVolumeClaim", "claimName")
		if claim != "" {
			s.claims = []string{claim}
		}
		if s.claims != nil || volume["emptyDir"] != nil || volume["ephemeral"] != nil || len(volume) == 1 {
			add(s)
		}
	}
	return all
}

// checkStorage compares the volumes of a workload with its former ones. A new workload is compared
// with the workloads that left the files, because it may only have another name or namespace.
func (cv *clusterView) checkStorage(ctx context.Context, c *view.Change, left *departures) []finding {
	after := listStorage(c.Ref, c.After)
	if c.Before != nil {
		return cv.compareStorage(ctx, c, departed{c.Ref, c.Before, sameWorkload}, after)
	}
	if len(after) == 0 {
		return nil
	}
	var out []finding
	predecessors, err := left.findPredecessors(ctx, c)
	if err != nil && slices.ContainsFunc(after, func(s storage) bool { return s.claims != nil }) {
		out = append(out, notChecked(c.Ref, "empty volumes", err))
	}
	for _, p := range predecessors {
		out = append(out, cv.compareStorage(ctx, c, p, after)...)
	}
	return out
}

func (cv *clusterView) compareStorage(ctx context.Context, c *view.Change, former departed, after []storage) []finding {
	var out []finding
	before := listStorage(former.ref, former.body)
	for _, old := range before {
		next, found := findSuccessor(old, before, after, former.similarity)
		if !found {
			continue
		}
		filled, isEmpty, err := cv.inspectClaims(ctx, old, next)
		switch {
		case err != nil:
			out = append(out, notChecked(c.Ref, "empty volumes", err))
		case len(filled) > 0 && isEmpty:
			f := warn(c.Ref, "gets %s instead of %s", describeEmpty(next), describeClaims("", filled))
			if old.namespace != next.namespace {
				f.text += " in namespace " + old.namespace
			}
			out = append(out, f.dangerIf(next.claims != nil))
		}
	}
	return out
}

// findSuccessor returns the volume that takes the place of one whose claims are no longer used.
func findSuccessor(old storage, before, after []storage, k similarity) (storage, bool) {
	if old.claims == nil || slices.ContainsFunc(after, old.sharesClaims) {
		return storage{}, false
	}
	for _, isSuccessor := range []func(storage) bool{
		func(s storage) bool { return overlap(s.mounts, old.mounts) },
		func(s storage) bool { return s.name == old.name && (k == sameWorkload || s.mounts == nil) },
		func(s storage) bool {
			return k == sameRole && s.claims != nil && !slices.ContainsFunc(before, s.continues)
		},
	} {
		i := slices.IndexFunc(after, isSuccessor)
		if i >= 0 {
			isScaledToZero := after[i].template != nil && after[i].claims == nil
			return after[i], !isScaledToZero
		}
	}
	return storage{}, false
}

// continues reports whether a volume has the claims or the place of an earlier one.
func (s storage) continues(earlier storage) bool {
	return s.sharesClaims(earlier) || overlap(s.mounts, earlier.mounts)
}

func (s storage) sharesClaims(other storage) bool {
	return s.namespace == other.namespace && overlap(s.claims, other.claims)
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(item string) bool { return slices.Contains(b, item) })
}

// inspectClaims describes the bound claims of old, and reports whether next starts without data.
func (cv *clusterView) inspectClaims(ctx context.Context, old, next storage) (filled []string, isEmpty bool, err error) {
	left, err := cv.ListBefore(ctx, kinds.PersistentVolumeClaim, old.namespace)
	if err != nil && !cv.comparesFiles {
		return nil, false, err
	}
	live, err := cv.ListBefore(ctx, kinds.PersistentVolumeClaim, next.namespace)
	if err != nil && !cv.comparesFiles {
		return nil, false, err
	}
	// A claim of the older files counts as bound.
	isFilled := func(claim map[string]any) bool { return kinds.IsBound(claim) || (cv.comparesFiles && claim != nil) }
	for _, name := range old.claims {
		claim := left[kinds.NewClaimRef(old.namespace, name)]
		if isFilled(claim) {
			filled = append(filled, name+" ("+readSize(claim)+")")
		}
	}
	return filled, !slices.ContainsFunc(next.claims, func(name string) bool {
		ref := kinds.NewClaimRef(next.namespace, name)
		claim := next.template
		if live[ref] != nil {
			claim = live[ref]
		} else if cv.Creates(ref) {
			claim = cv.FindChange(ref).After
		}
		return claim == nil || isFilled(live[ref]) || cv.mayHaveData(ref, claim) // a missing claim is another type of effect
	}), nil
}

func readSize(claim map[string]any) string {
	return cmp.Or(fields.TextAt(claim, "status", "capacity", "storage"), fields.TextAt(claim, "spec", "resources", "requests", "storage"))
}

// mayHaveData reports whether a claim is filled from a source, or gets an existing volume.
func (cv *clusterView) mayHaveData(ref object.Ref, claim map[string]any) bool {
	spec := fields.MapAt(claim, "spec")
	return kinds.IsBound(claim) ||
		spec["dataSource"] != nil ||
		spec["dataSourceRef"] != nil ||
		spec["selector"] != nil ||
		cv.reservedClaims[ref]
}

func describeEmpty(s storage) string {
	if s.claims == nil {
		return "the empty, temporary volume " + s.name
	}
	return describeClaims("new, empty ", s.claims)
}

func describeClaims(adjectives string, names []string) string {
	if len(names) == 1 {
		return "the " + adjectives + "PVC " + names[0]
	}
	return "the " + adjectives + "PVCs " + wording.List(names, maxNames)
}

// checkApplication reports the answer of the packages controller. Without one, it judges by the version.
func (cv *clusterView) checkApplication(ctx context.Context, c *view.Change) (out []finding) {
	names := c.NameLostClaims()
	if len(names) > 0 {
		out = append(out, warn(c.Ref, "deletes %s with this version and these settings", describeClaims("", names)))
	}
	if len(c.Loss.Preview.Unused) > 0 {
		out = append(out, warn(c.Ref, "leaves %s unused with this version and these settings", describeClaims("", c.Loss.Preview.Unused)))
	}
	if c.Loss.Preview.Err != nil {
		out = append(out, notChecked(c.Ref, "lost PVCs", c.Loss.Preview.Err))
	}
	if !c.Loss.Preview.IsAnswered && kinds.IsDowngrade(c.Live, c.After) {
		out = append(out, cv.checkDowngrade(ctx, c)...)
	}
	return out
}

// checkDowngrade names the bound claims that the lower version of an Application may lack.
func (cv *clusterView) checkDowngrade(ctx context.Context, c *view.Change) []finding {
	live, err := cv.ListBefore(ctx, kinds.PersistentVolumeClaim, c.Ref.Namespace)
	if err != nil {
		return []finding{notChecked(c.Ref, "a destroyed volume", err)}
	}
	var names []string
	for ref, claim := range live {
		app, found := prune.FindDeletingApplication(claim)
		if found && app == c.Ref && kinds.IsBound(claim) {
			names = append(names, ref.Name+" ("+readSize(claim)+")")
		}
	}
	slices.Sort(names)
	if len(names) == 0 {
		return nil
	}
	return []finding{warn(c.Ref, "gets a lower version, which may delete %s", describeClaims("", names))}
}
