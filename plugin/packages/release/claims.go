package release

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/rand"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

const claimKind = "PersistentVolumeClaim"

// HasClaims reports whether a release has volume claims, also kept ones, or an object that creates some.
func (s *Service) HasClaims(ctx context.Context, namespace, instance string) (bool, error) {
	r, err := s.record(ctx, identity{namespace, instance, api.InstanceName(namespace, instance)})
	if err != nil {
		return false, err
	}
	if err := r.load(ctx); err != nil {
		return false, err
	}
	revisions := possiblyLive(r.revisions)
	if slices.ContainsFunc(listObjects(revisions), declaresClaims) {
		return true, nil
	}
	listed, _, err := s.entries(ctx, r.id, revisions)
	if err != nil {
		return false, err
	}
	unlisted, err := s.findUnlistedClaims(ctx, r.id, nil)
	if err != nil {
		return false, err
	}
	keeper := s.newClaimKeeper(r.id)
	st := newStage(nelm.Main, nil)
	if err := keeper.compareStage(ctx, st, keeper.newInputs(st), nil, entriesFor(append(listed, unlisted...), nil, nil)); err != nil {
		return false, err
	}
	losesClaims := func(o *plan.Object) bool { return o.Loss.MayLoseClaims || len(o.ListLostClaims()) > 0 }
	return slices.ContainsFunc(st.plan.Objects, losesClaims), plan.UncheckedError(st.plan.Leftover)
}

// checkAPIs refuses an unattended upgrade whose objects rest on a guess. The retry finds out when the API is back.
func (u *upgrade) checkAPIs() error {
	apis := u.listUnknownAPIs()
	if apis != "" && u.IsUnattended && !u.Maintenance && u.last().Deployed() {
		return fmt.Errorf("the templates check for %s, which doesn't answer, so the objects stay as they are", apis)
	}
	return nil
}

func (r Request) listUnknownAPIs() string {
	if r.UnknownAPIs == nil {
		return ""
	}
	return strings.Join(r.UnknownAPIs(), ", ")
}

// keepGuessed returns the rule that takes the deletions out of a stage that rest on a guess.
func (u *upgrade) keepGuessed(st *stage) planner.Rule {
	return func(_ context.Context, d *planner.Draft) (planner.Decision, error) {
		apis := u.listUnknownAPIs()
		guessed := slice.Filter(d.Plan.Objects, func(o *plan.Object) bool { return o.Op == plan.OpDelete && apis != "" })
		for _, o := range guessed {
			u.warn([]string{fmt.Sprintf("%s is kept, because the templates check for %s, which doesn't answer", o.Ref.Brief(), apis)})
		}
		st.spared = append(st.spared, guessed...)
		return planner.Decision{planner.TakeOut(guessed...)}, nil
	}
}

// recordKept gives the revision the objects and the claims that the rules have kept in a stage.
func (u *upgrade) recordKept(st *stage, parts []part) {
	for _, o := range slices.Concat(st.plan.Objects, st.spared) {
		if claims := o.Loss.RetainedClaims; len(claims) > 0 {
			u.keeper.kept.Insert(claims...)
			u.keeper.dropped.Insert(claims...)
			u.rewrite(parts, o.Ref, kinds.WithRetainedClaims)
		}
	}
	for _, o := range st.spared {
		recorded := u.findRecorded(o.Ref)
		if o.Op == plan.OpDelete && recorded.Body != nil {
			u.spared = append(u.spared, recorded)
		}
	}
	for ref, rules := range st.rules {
		if isClaim(ref) && rules.Passing() { // the revision is written before the stage ends
			u.keeper.kept.Insert(ref.Name)
		}
	}
}

func (u *upgrade) findRecorded(ref object.Ref) (newest object.Object) {
	for _, r := range possiblyLive(u.record.revisions) {
		i := slices.IndexFunc(r.Objects, func(o object.Object) bool {
			return o.Name() == ref.Name && o.Ref().GroupKind() == ref.GroupKind()
		})
		if i >= 0 {
			newest = r.Objects[i]
		}
	}
	return newest
}

// isDeleted reports whether a claim is known to be deleted.
func (u *upgrade) isDeleted(ctx context.Context, claim string) bool {
	_, err := u.Cluster.Get(ctx, newCoreMapping(claimKind), u.Namespace, claim)
	return apierrors.IsNotFound(err)
}

func describeKept(namespace, claim string) string {
	return fmt.Sprintf("%s %s/%s is kept, although Deckhouse would have deleted it", claimKind, namespace, claim)
}

// listKeptClaims describes the kept claims of a revision, unless they are known to be deleted.
func (u *upgrade) listKeptClaims(ctx context.Context, r *Revision) (texts []string) {
	for _, claim := range r.rendering.KeptClaims {
		if !u.isDeleted(ctx, claim) {
			texts = append(texts, describeKept(u.Namespace, claim))
		}
	}
	return texts
}

// announceClaims creates an event for each claim that a new revision keeps.
func (u *upgrade) announceClaims(ctx context.Context) {
	now := u.clock().Now().UTC().Format(time.RFC3339)
	for _, claim := range sets.List(u.keeper.kept) {
		message := describeKept(u.Namespace, claim)
		_, err := u.Cluster.Create(ctx, newCoreMapping("Event"), map[string]any{
			"apiVersion": "v1", "kind": "Event", "metadata": map[string]any{
				"namespace": u.Namespace,
				"name":      u.Instance + "." + rand.String(16),
			},
			"involvedObject": map[string]any{
				"apiVersion": api.GroupVersion().String(),
				"kind":       api.KindApplication,
				"namespace":  u.Namespace,
				"name":       u.Instance,
				"uid":        string(u.UID),
			},
			"type": "Warning", "reason": "ClaimKept", "message": message, "firstTimestamp": now, "lastTimestamp": now, "source": map[string]any{"component": api.ControllerName},
		}, cluster.WriteOptions{})
		if err != nil {
			u.warn([]string{fmt.Sprintf("%s. The event can't be created: %v", message, err)})
		}
	}
}
