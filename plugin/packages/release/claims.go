package release

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/rand"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
)

const claimKind = "PersistentVolumeClaim"

// HasClaims reports whether a release has volume claims, or a StatefulSet that creates some.
func (s *Service) HasClaims(ctx context.Context, namespace, instance string) (bool, error) {
	r, err := s.record(ctx, identity{namespace, instance, api.InstanceName(namespace, instance)})
	if err != nil {
		return false, err
	}
	if err := r.load(ctx); err != nil {
		return false, err
	}
	isClaim := func(o object.Object) bool {
		_, hasTemplates, _ := unstructured.NestedFieldNoCopy(o.Body, "spec", "volumeClaimTemplates")
		return o.Ref().Kind == claimKind || hasTemplates
	}
	return slices.ContainsFunc(possiblyLive(r.revisions), func(v *Revision) bool {
		return slices.ContainsFunc(v.Objects, isClaim)
	}), nil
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

// spareData removes from a stage the deletions that no user has asked for. Their objects stay in the release.
func (u *upgrade) spareData(st *stage) {
	hooks := u.arranged.hooks()
	apis := u.listUnknownAPIs()
	isKept := func(claim string) bool {
		return u.IsUnattended || (u.last() != nil && slices.Contains(u.last().rendering.KeptClaims, claim))
	}
	st.plan.Objects = slices.DeleteFunc(st.plan.Objects, func(o *plan.Object) bool {
		claims := listLostData(o)
		switch {
		case hooks[o.Ref] && (o.Op != plan.OpReplace || len(claims) == 0):
			return false
		case o.Op == plan.OpDelete && apis != "":
			u.warn([]string{fmt.Sprintf("%s is kept, because the templates check for %s, which doesn't answer",
				o.Ref.Brief(), apis)})
		case o.Op != plan.OpUpdate && slices.ContainsFunc(claims, isKept):
			u.keptClaims = append(u.keptClaims, claims...)
		default:
			u.deletedClaims = append(u.deletedClaims, claims...)
			return false
		}
		if o.Op == plan.OpDelete {
			u.spared = append(u.spared, u.findRecorded(o.Ref))
		}
		return true
	})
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

// listLostData names the claims that an operation deletes. A claim of the release only counts if it is bound.
func listLostData(o *plan.Object) []string {
	if o.Ref.GroupKind() == kinds.PersistentVolumeClaim && object.Field(o.Live, "spec", "volumeName") == nil {
		return nil
	}
	return o.NameLostClaims()
}

// isDeleted reports whether a claim is known to be deleted.
func (u *upgrade) isDeleted(ctx context.Context, claim string) bool {
	_, err := u.Cluster.Get(ctx, newCoreMapping(claimKind), u.Namespace, claim)
	return apierrors.IsNotFound(err)
}

func (u *upgrade) describeKept(claim string) string {
	return fmt.Sprintf("%s %s/%s is kept, because an unattended update deletes no data. If you don't need it, delete it during maintenance",
		claimKind, u.Namespace, claim)
}

// listKeptClaims describes the kept claims of a revision, unless they are known to be deleted.
func (u *upgrade) listKeptClaims(ctx context.Context, r *Revision) (texts []string) {
	for _, claim := range r.rendering.KeptClaims {
		if !u.isDeleted(ctx, claim) {
			texts = append(texts, u.describeKept(claim))
		}
	}
	return texts
}

// announceClaims creates an event for each claim that a new revision keeps or deletes.
func (u *upgrade) announceClaims(ctx context.Context, revision int) {
	announce := func(reason, message string) {
		now := u.clock().Now().UTC().Format(time.RFC3339)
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
			"type": "Warning", "reason": reason, "message": message, "firstTimestamp": now, "lastTimestamp": now, "source": map[string]any{"component": api.ControllerName},
		}, cluster.WriteOptions{})
		if err != nil {
			u.warn([]string{fmt.Sprintf("%s. The event can't be created: %v", message, err)})
		}
	}
	for _, claim := range u.keptClaims {
		announce("ClaimKept", u.describeKept(claim))
	}
	for _, claim := range u.deletedClaims {
		announce("DeletingClaim", fmt.Sprintf("revision %d (%s) deletes %s %s/%s",
			revision, u.Version, claimKind, u.Namespace, claim))
	}
}
