package release

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/drift"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
)

// keptObject is a claim or Secret in the namespace of the release.
type keptObject struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
}

func isClaimOrSecret(ref object.Ref) bool {
	return ref.GroupKind() == kinds.PersistentVolumeClaim || ref.GroupKind() == kinds.Secret
}

// keepInstallOnly keeps the claims and Secrets that an upgrade would delete only because the
// templates render them for an installation alone. They stay in the release and are restored, but
// never updated.
func (u *upgrade) keepInstallOnly(ctx context.Context) error {
	dropped := u.findDroppedData()
	if u.action() != nelm.Upgrade || len(dropped) == 0 {
		return nil
	}
	install, err := u.render(ctx, firstInstall())
	var installed arranged
	if err == nil {
		installed, err = u.arrange(ctx, u.id, install.Objects, nil)
	}
	if ctx.Err() != nil {
		return context.Cause(ctx)
	}
	if err != nil {
		u.leaveUnchanged(dropped, err)
		return nil
	}
	for i, p := range installed.parts {
		_, isDropped := dropped[p.object.Ref()]
		if isDropped && p.rules.During(nelm.Install) && !p.rules.Passing() {
			u.keepInstallPart(p, install.Objects[i])
		}
	}
	return nil
}

// findDroppedData returns the recorded claims and Secrets that the upgrade doesn't deploy.
func (u *upgrade) findDroppedData() map[object.Ref]object.Object {
	dropped := map[object.Ref]object.Object{}
	for _, r := range possiblyLive(u.record.revisions) {
		for _, o := range r.Objects {
			ref := o.Ref()
			if isClaimOrSecret(ref) {
				ref.Namespace = u.Namespace
				dropped[ref] = o
			}
		}
	}
	for _, p := range u.arranged.parts {
		if p.hook != nil || p.rules.During(nelm.Upgrade) {
			delete(dropped, p.object.Ref())
		}
	}
	return dropped
}

// keepInstallPart adds a part of the installation to the upgrade. rendered is its object before arrange.
func (u *upgrade) keepInstallPart(p part, rendered object.Object) {
	stage := nelm.Main
	if p.rules.At(nelm.Install, nelm.Before) {
		stage = nelm.Before
	}
	p.rules.On = []nelm.Moment{{Action: nelm.Upgrade, Stage: stage}}
	p.rules.DeletePolicies = nil
	p.rules.ResourcePolicies = append(p.rules.ResourcePolicies, nelm.SkipUpdate)
	ref := p.object.Ref()
	at := slices.IndexFunc(u.arranged.parts, func(other part) bool { return other.object.Ref() == ref })
	if at >= 0 {
		u.arranged.parts[at] = p // its annotation deploy-on excludes upgrades
	} else {
		u.arranged.parts = append(u.arranged.parts, p)
		u.Objects = append(u.Objects, rendered)
	}
	if !p.rules.Has(nelm.SkipCreate) {
		u.kept = append(u.kept, keptObject{ref.Kind, ref.Name})
	}
}

// leaveUnchanged leaves objects alone because it is unknown whether an installation renders them. They stay
// in the record, so the next upgrade checks them again.
func (u *upgrade) leaveUnchanged(objects map[object.Ref]object.Object, reasonErr error) {
	refs := slices.SortedFunc(maps.Keys(objects), func(a, b object.Ref) int {
		return strings.Compare(a.String(), b.String())
	})
	for _, ref := range refs {
		u.spared = append(u.spared, objects[ref])
	}
	u.warn([]string{fmt.Sprintf("keeping %s, because the templates can't be rendered as an installation: %v",
		joinRefs(refs, maxNamedObjects), reasonErr)})
}

// listKept returns the kept objects of a revision for the check for missing objects.
func (r *Revision) listKept() []drift.Object {
	var out []drift.Object
	for _, k := range r.rendering.Kept {
		ref := object.Ref{Kind: k.Kind, Namespace: r.Namespace, Name: k.Name}
		if isClaimOrSecret(ref) {
			out = append(out, drift.Object{Ref: ref, Version: "v1"})
		}
	}
	return out
}
