package release

import (
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/planner"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release/nelm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

// findKeptSecrets returns entries for the Secrets that have stayed with claims, and that still belong to the release.
// The plan keeps each one again if one of its claims stays.
func (s *Service) findKeptSecrets(ctx context.Context, id identity) (entries []listedObject, _ error) {
	if err := s.migrateKeptSecrets(ctx, id); err != nil {
		return nil, fmt.Errorf("mark the kept Secrets: %w", err)
	}
	secrets, err := planner.ListKeptSecrets(ctx, s.Cluster, id.name, id.namespace)
	if err != nil {
		return nil, fmt.Errorf("list the kept Secrets: %w", err)
	}
	for _, u := range secrets {
		if id.has(u) {
			key := state.Key{Manifest: id.name, Version: "v1", Kind: kinds.Secret.Kind, Namespace: id.namespace, Name: u.GetName()}
			entries = append(entries, listedObject{Entry: state.Entry{Key: key}})
		}
	}
	return entries, nil
}

// suspendedLabel is the mark that format 5 may have in place of a plan.KeptMark. It has the Secret's UID, and names no claim.
const suspendedLabel = "packages.tazuna.pepabo.com/kept"

// migrateKeptSecrets gives the Secrets with suspendedLabel a mark that names all claims of the application.
func (s *Service) migrateKeptSecrets(ctx context.Context, id identity) error {
	options := cluster.ListOptions{Namespace: id.namespace, LabelSelector: suspendedLabel + ",!" + plan.KeptLabel, MetadataOnly: true}
	old, err := s.Cluster.List(ctx, secrets(), options)
	if err != nil || len(old) == 0 {
		return err
	}
	claims, err := s.listClaims(ctx, id)
	if err != nil {
		return err
	}
	mark := plan.KeptMark{Manifest: id.name}
	for _, claim := range claims {
		if claim.GetLabels()[api.LabelInstance] == id.instance || strings.Contains(claim.GetName(), "-d8a-"+id.instance+"-") {
			mark.Claims = append(mark.Claims, kinds.NewClaimRef(id.namespace, claim.GetName()))
		}
	}
	for _, u := range old {
		if !id.has(u) {
			continue
		}
		mark.UID = types.UID(u.GetLabels()[suspendedLabel])
		_, err := s.Cluster.Patch(ctx, secrets(), id.namespace, u.GetName(), types.MergePatchType, mark.Patch(), cluster.WriteOptions{})
		if err != nil && !apierrors.IsNotFound(err) {
			return err
		}
	}
	return nil
}

// takeBackSecrets gives the Secrets of an earlier installation their live values in place of those that templates
// generate. Each live Secret counts for an installation, since its failed first try may have replaced a hook with its mark.
func (u *upgrade) takeBackSecrets(ctx context.Context) error {
	rendered := indexSecrets(u.Objects, u.Hooks)
	if len(rendered) == 0 {
		return nil
	}
	options := cluster.ListOptions{Namespace: u.Namespace, LabelSelector: api.LabelInstance + "=" + u.Instance}
	if u.action() != nelm.Install {
		options.LabelSelector += "," + plan.KeptLabel
	}
	live, err := u.Cluster.List(ctx, secrets(), options)
	if err != nil {
		return fmt.Errorf("list the Secrets of an earlier installation: %w", err)
	}
	kept := map[string]map[string]any{}
	for _, secret := range live {
		desired := rendered[secret.GetName()]
		body, keys, err := plan.TakeBack(desired, secret.Object, func(keys []string) ([]string, error) {
			return u.selectGenerated(ctx, desired, u.selectPasswords(desired, keys))
		})
		if err != nil {
			return err
		}
		if len(keys) > 0 {
			kept[secret.GetName()] = body
		}
	}
	if len(kept) == 0 {
		return nil
	}
	u.replaceSecrets(kept)
	u.checksum, err = u.Checksum()
	return err
}

// selectGenerated returns those of some keys of a rendered Secret that get other values in each rendering.
func (u *upgrade) selectGenerated(ctx context.Context, desired map[string]any, keys []string) ([]string, error) {
	if len(keys) == 0 {
		return nil, nil
	}
	if u.secondSecrets == nil {
		again, err := u.render(ctx, u.outcome.Mode)
		if err != nil {
			return nil, err
		}
		u.secondSecrets = indexSecrets(again.Objects, again.Hooks)
	}
	differing := plan.ListReplacedKeys(desired, u.secondSecrets[object.RefOf(desired).Name])
	return slices.DeleteFunc(keys, func(key string) bool { return !slices.Contains(differing, key) }), nil
}

// replaceSecrets sets the bodies of some Secrets by their names. The lists belong to the caller, so it copies them.
func (u *upgrade) replaceSecrets(bodies map[string]map[string]any) {
	replace := func(o *object.Object) {
		if body := bodies[o.Name()]; body != nil && object.IsSecret(o.Body) {
			o.Body = body
		}
	}
	u.Objects = slices.Clone(u.Objects)
	for i := range u.Objects {
		replace(&u.Objects[i])
	}
	u.Hooks = slices.Clone(u.Hooks)
	for i := range u.Hooks {
		replace(&u.Hooks[i].Object)
	}
}

// indexSecrets returns the rendered Secrets by name, without stringData.
func indexSecrets(objects []object.Object, hooks []helm.Hook) map[string]map[string]any {
	index := map[string]map[string]any{}
	objects = slices.Clone(objects)
	for _, h := range hooks {
		objects = append(objects, h.Object)
	}
	for _, o := range objects {
		if object.IsSecret(o.Body) {
			index[o.Name()] = object.FoldStringData(o.Body)
		}
	}
	return index
}
