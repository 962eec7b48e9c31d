package controller

import (
	"context"
	"fmt"
	"maps"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/scan"
)

// makePackage creates an ApplicationPackage if it is missing, and writes its release
// channels in this repository.
func (r *operations) makePackage(ctx context.Context, repository, name string, channels map[string]string) error {
	p := newPackage(name)
	err := r.client.Create(ctx, p)
	if apierrors.IsAlreadyExists(err) {
		err = r.client.Get(ctx, types.NamespacedName{Name: name}, p)
	}
	if err != nil {
		return fmt.Errorf("create ApplicationPackage %s: %w", name, err)
	}
	if maps.Equal(p.Status.ReleaseChannels[repository], channels) {
		return nil
	}
	base := p.DeepCopy()
	if p.Status.ReleaseChannels == nil {
		p.Status.ReleaseChannels = map[string]map[string]string{}
	}
	p.Status.ReleaseChannels[repository] = maps.Clone(channels)
	if len(channels) == 0 {
		delete(p.Status.ReleaseChannels, repository)
	}
	err = r.client.Status().Patch(ctx, p, client.MergeFrom(base))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("write the status of ApplicationPackage %s: %w", name, err)
	}
	return nil
}

// makeVersion creates an ApplicationPackageVersion as a draft.
func (r *operations) makeVersion(ctx context.Context, p *api.PackageRepository, v scan.Version) error {
	name := api.VersionName(p.Name, v.Package, v.Version)
	err := r.client.Create(ctx, &api.ApplicationPackageVersion{
		ObjectMeta: metav1.ObjectMeta{
			Name: name,
			Labels: map[string]string{
				api.LabelHeritage: api.HeritageDeckhouse, api.LabelDraft: "true",
				api.LabelPackage: v.Package, api.LabelRepository: p.Name, api.LabelExistInRegistry: "true",
			},
			// Garbage collection deletes a version that is created while its repository is
			// deleted.
			OwnerReferences: []metav1.OwnerReference{ownerReference(p)},
		},
		Spec: api.ApplicationPackageVersionSpec{
			PackageName:           v.Package,
			PackageRepositoryName: p.Name,
			PackageVersion:        v.Version,
		},
	})
	if apierrors.IsAlreadyExists(err) {
		return r.checkSameVersion(ctx, name, p.Name, v)
	}
	if err != nil {
		return fmt.Errorf("create ApplicationPackageVersion %s: %w", name, err)
	}
	return nil
}

// takenError means that two versions would have the same object name. The name joins
// repository, package and version with a character that each of them may contain.
type takenError struct {
	name string
	by   api.ApplicationPackageVersionSpec
}

// Error names the version that owns the object.
func (e *takenError) Error() string {
	return fmt.Sprintf("the ApplicationPackageVersion name %s is already used by version %s of package %s in repository %s: rename one of the repositories",
		e.name, e.by.PackageVersion, e.by.PackageName, e.by.PackageRepositoryName)
}

// checkSameVersion checks that an existing object belongs to this version.
func (r *operations) checkSameVersion(ctx context.Context, name, repository string, v scan.Version) error {
	there := &api.ApplicationPackageVersion{}
	if err := r.reader.Get(ctx, types.NamespacedName{Name: name}, there); err != nil {
		return fmt.Errorf("get ApplicationPackageVersion %s: %w", name, err) // deleted since: the next try creates it
	}
	s := there.Spec
	if s.PackageRepositoryName != repository || s.PackageName != v.Package || s.PackageVersion != v.Version {
		return &takenError{name: name, by: s}
	}
	return nil
}

// exists labels a version with whether the registry still has it. A version that is missing
// in the registry is kept, because Applications may use it.
func (r *operations) exists(ctx context.Context, p *api.PackageRepository, of scan.Version, there string) error {
	name := api.VersionName(p.Name, of.Package, of.Version)
	v := &api.ApplicationPackageVersion{}
	if err := r.client.Get(ctx, types.NamespacedName{Name: name}, v); err != nil {
		return client.IgnoreNotFound(err)
	}
	if v.Labels[api.LabelExistInRegistry] == there {
		return nil
	}
	base := v.DeepCopy()
	metav1.SetMetaDataLabel(&v.ObjectMeta, api.LabelExistInRegistry, there)
	err := r.client.Patch(ctx, v, client.MergeFrom(base))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("label ApplicationPackageVersion %s: %w", name, err)
	}
	return nil
}
