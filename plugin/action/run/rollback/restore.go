package rollback

import (
	"context"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// Live is the result of reading an object. If both fields are nil, the object doesn't exist.
type Live struct {
	Body map[string]any
	Err  error
}

func (l Live) isMissing() bool { return l.Body == nil && l.Err == nil }

// Restoration has the desired state of a rollback.
type Restoration struct {
	// Objects are the desired objects. They contain no hashes.
	Objects []object.Object
	// Kept are objects that the rollback neither writes nor deletes.
	Kept []object.Ref
	// Refused has the objects that can't be restored, with the reason. Objects has only their names.
	Refused map[object.Ref]string
	// Hooks has the objects of hooks that the rollback restores, each as its hook wrote it last.
	Hooks map[object.Ref]state.Entry

	destination Destination
	// manifests has the manifest of each of Objects.
	manifests map[object.Ref]string
	// hidden has the paths of the secret values in Objects.
	hidden map[object.Ref][]object.Path
	// secrets are the objects whose secret values differ from the revision.
	secrets []IrreversibleChange
	// keptFields has the fields of those objects that keep their live values. It lacks the keys of Secrets.
	keptFields map[object.Ref][]KeptField
	// restored are the objects that get earlier secret values. restorable has those that RestoresSecrets would help.
	restored   []object.Ref
	restorable map[object.Ref]bool
	// certified are the definitions that only get the caBundle of a restored certificate.
	certified []object.Ref
	// converted are the objects that get a served API version in place of their own.
	converted []object.Ref
	// definitions stay at a newer version, and the revision lacks the bodies of the unknown objects.
	definitions, unknown []object.Ref
	// jobs are those that the rollback doesn't restore.
	jobs []leftJob
	// undone has those of left and definitions that end a rollback as refused.
	undone []object.Ref
	// left has further objects that stay as they are, with the reason.
	left []IrreversibleChange
}

func newRestoration(d Destination) *Restoration {
	return &Restoration{
		destination: d,
		manifests:   map[object.Ref]string{},
		hidden:      map[object.Ref][]object.Path{},
		Refused:     map[object.Ref]string{},
		Hooks:       map[object.Ref]state.Entry{},
		restorable:  map[object.Ref]bool{},
		keptFields:  map[object.Ref][]KeptField{},
	}
}

// Restore decides what each object returns to. live has the objects of ToRead. If ListOtherValues of the result isn't
// empty, it also needs those of ListFollowers, and Destination.Earlier.
func (d Destination) Restore(live map[object.Ref]Live) *Restoration {
	r := newRestoration(d.withLive(live))
	selected := map[object.Ref]bool{}
	for _, e := range d.sortEntries() {
		selected[e.Key.Ref()] = true
		if !isJob(e.Key.Ref()) {
			r.restoreEntry(e, live[e.Key.Ref()])
		}
	}
	for _, j := range d.listJobs(live) {
		r.decideJob(j)
	}
	for _, h := range d.listReadHooks() {
		r.restoreHook(h, live[h.Later.Key.Ref()])
	}
	for _, e := range d.Record.Entries {
		ref := e.Key.Ref()
		switch {
		case selected[ref]:
		case !d.covers(ref):
			r.Kept = append(r.Kept, ref)
		case kinds.IsDefinition(ref) && !d.DeletesDefinitions:
			r.Kept = append(r.Kept, ref)
			r.definitions = append(r.definitions, ref)
		case isClaim(ref) && !d.DeletesClaims:
			r.leave(ref, "a later revision has added it, and it may hold data")
		}
	}
	r.followDefinitions(live)
	r.followCertificates(live)
	r.followChecksums(live)
	return r
}

// ListObjects returns the desired objects of one manifest.
func (r *Restoration) ListObjects(manifest string) []object.Object {
	return slice.Filter(r.Objects, func(o object.Object) bool {
		return r.manifests[o.Ref()] == manifest || slices.Contains(r.destination.holders[o.Ref()], manifest)
	})
}

func (r *Restoration) restoreEntry(e state.Entry, live Live) {
	ref := e.Key.Ref()
	body := e.LastApplied()
	now, _ := r.destination.Record.Find(ref)
	isUnchanged := e.ContentHash != "" && strings.HasPrefix(now.ContentHash, e.ContentHash) // the history may shorten hashes
	staysLeftOver := slices.Contains(r.destination.Leftover, ref) &&
		(body == nil || containsHash(body) || e.Awaited || isClaim(ref))
	switch {
	case staysLeftOver && isUnchanged:
		r.Kept = append(r.Kept, ref)
	case staysLeftOver:
		r.leave(ref, "it was only left over in that revision, and is a PVC, has secret values, or never became ready")
	case kinds.IsDefinition(ref) && !live.isMissing(): // an earlier schema would drop fields of stored objects
		r.Kept = append(r.Kept, ref)
		if !isUnchanged {
			r.definitions = append(r.definitions, ref)
		}
		if !isUnchanged && !onlyAddsFields(body["spec"], now.LastApplied()["spec"], "spec") {
			r.undone = append(r.undone, ref)
		}
	case body == nil && (isUnchanged || e.ContentHash == ""):
		r.Kept = append(r.Kept, ref)
		r.unknown = append(r.unknown, ref)
	case body == nil:
		r.leaveUndone(ref, "the history doesn't have its content")
	default:
		r.restoreValues(e, now.LastApplied(), live)
	}
}

func (r *Restoration) leave(ref object.Ref, reason string) {
	r.Kept = append(r.Kept, ref)
	r.left = append(r.left, IrreversibleChange{ref, reason})
}

// leaveUndone is leave for an object without which the rollback isn't complete.
func (r *Restoration) leaveUndone(ref object.Ref, reason string) {
	r.leave(ref, reason)
	r.undone = append(r.undone, ref)
}

// LeaveUnwritable is the rule that takes the objects out of the rollback that would only hold back the others.
func (r *Restoration) LeaveUnwritable(_ context.Context, d *planner.Draft) (decided planner.Decision, _ error) {
	before := len(r.left)
	for _, o := range d.Plan.Objects {
		switch {
		case plan.IsUnserved(o.Err):
			r.leaveUndone(o.Ref, "the cluster no longer serves "+o.Key.APIVersion())
		case slices.Contains(r.converted, o.Ref) && o.IsRejected():
			r.leaveUndone(o.Ref, "the cluster no longer serves its API version, and its fields don't fit "+o.Key.APIVersion())
		case isClaim(o.Ref) && o.Op == plan.OpBlocked:
			r.leave(o.Ref, "the server refuses its earlier spec, and it may hold data")
		case slices.Contains(r.certified, o.Ref) && !changesOnlyBundles(o):
			r.leave(o.Ref, "its caBundle doesn't match the restored certificate, but it also differs from the record in other fields")
		}
	}
	for _, l := range r.left[before:] {
		decided = append(decided, planner.Withdraw(l.Ref))
	}
	return decided, nil
}

// IsLive reports whether the cluster already has all objects of the revision, and no later ones.
func (r *Restoration) IsLive(p *plan.Plan) bool {
	differs := func(o *plan.Object) bool {
		return o.Op != plan.OpNone || o.IsRemovedFromFiles() || o.Ownership.IsReturned
	}
	return len(p.Leftover)+len(r.secrets)+len(r.definitions)+len(r.left) == 0 &&
		!slices.ContainsFunc(r.jobs, leftJob.hasOtherContent) &&
		!slices.ContainsFunc(slices.Concat(p.Objects, p.Omitted), differs)
}

func (r *Restoration) add(e state.Entry, body map[string]any) {
	r.hidden[e.Key.Ref()] = e.Hidden
	r.manifests[e.Key.Ref()] = e.Key.Manifest
	r.Objects = append(r.Objects, object.Object{Body: body, Origin: object.Origin{File: r.destination.Name}})
}

func (r *Restoration) refuse(e state.Entry, reason string) {
	if r.destination.SkipsLost {
		r.leave(e.Key.Ref(), reason)
		return
	}
	meta := map[string]any{"name": e.Key.Name}
	if e.Key.Namespace != "" {
		meta["namespace"] = e.Key.Namespace
	}
	r.add(e, map[string]any{"apiVersion": e.Key.APIVersion(), "kind": e.Key.Kind, "metadata": meta})
	r.Refused[e.Key.Ref()] = reason
}

// Hasher returns the hasher for the record, which hides the same values as the revision. byRules is
// the result of rules.HiddenBy. Paths that the rules cover aren't repeated, so that the entries equal
// those of an apply of the files.
func (r *Restoration) Hasher(byRules func(map[string]any) []mask.Rule) mask.Hasher {
	plain := mask.Hasher{Key: r.destination.HashKey, Hide: byRules}.WithoutPasswords()
	outlines := r.destination.indexOutlines()
	more := map[object.Ref][]object.Path{}
	for _, o := range r.Objects {
		paths := outlines[o.Ref()].Exclude(r.hidden[o.Ref()])
		if len(paths) > 0 {
			keyed, _ := plain.Keyed(o.Body) // without a key, all paths stay
			more[o.Ref()] = slice.Filter(paths, func(p object.Path) bool { return !mask.IsKeyed(p.In(keyed)) })
		}
	}
	suspects := func(body map[string]any) []object.Path { return outlines[object.RefOf(body)].Paths() }
	return mask.Hasher{Key: plain.Key, Suspects: suspects, Hide: func(body map[string]any) []mask.Rule {
		ref := object.RefOf(body)
		all := mask.HidePaths(ref, more[ref])
		if byRules != nil {
			all = append(all, byRules(body)...)
		}
		return all
	}}
}

// MaskRules returns the rules that hide the secret values in any version of the desired objects.
func (r *Restoration) MaskRules() map[object.Ref][]mask.Rule {
	out := map[object.Ref][]mask.Rule{}
	for _, o := range r.Objects {
		out[o.Ref()] = mask.HidePaths(o.Ref(), mask.AnchorPaths(o.Body, r.hidden[o.Ref()]))
	}
	return out
}

func isClaim(ref object.Ref) bool { return ref.GroupKind() == kinds.PersistentVolumeClaim }

func isSecret(ref object.Ref) bool { return ref.GroupKind() == kinds.Secret }
