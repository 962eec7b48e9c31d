package controller

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller/controllerutil"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// keptOperations is the number of completed operations that are kept per repository.
const keptOperations = 10

// repositories reconciles PackageRepositories: it decides when to scan them.
type repositories struct {
	client client.Client
	// reader reads from the API server, not from the cache.
	reader client.Reader
	clock  clock.PassiveClock
	timing Timing
}

// Reconcile handles one repository.
func (r *repositories) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	p := &api.PackageRepository{}
	if err := r.client.Get(ctx, request.NamespacedName, p); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	if !p.DeletionTimestamp.IsZero() {
		return reconcile.Result{}, r.remove(ctx, p)
	}
	base := p.DeepCopy()
	if controllerutil.AddFinalizer(p, api.FinalizerRepository) {
		err := r.client.Patch(ctx, p, client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{}))
		if err != nil {
			return reconcile.Result{}, ignoreStale(fmt.Errorf("add the finalizer to PackageRepository %s: %w",
				p.Name, err))
		}
	}
	if err := r.setPhase(ctx, p, api.PhaseActive, p.Status.Message); err != nil {
		return reconcile.Result{}, err
	}
	operations, err := r.listOperations(ctx, p.Name)
	if err != nil {
		return reconcile.Result{}, err
	}
	if slices.ContainsFunc(operations, func(o api.PackageRepositoryOperation) bool { return !isCompleted(&o) }) {
		return reconcile.Result{}, nil // the end of the operation triggers the next reconcile
	}
	if err := r.prune(ctx, operations); err != nil {
		return reconcile.Result{}, err
	}
	n := nextScan(p, r.clock.Now(), r.timing)
	if n.in > 0 {
		return reconcile.Result{RequeueAfter: n.in}, nil
	}
	return r.scan(ctx, p.Name)
}

// next says when to scan a repository, and whether to scan it completely.
type next struct {
	in   time.Duration
	full bool
}

// nextScan decides when to scan a repository. A new repository, or one with changed registry
// settings, gets a full scan at once. After a failure, the delay is as long as scans have been
// failing, between RetryMin and the normal interval.
func nextScan(p *api.PackageRepository, now time.Time, timing Timing) next {
	c := meta.FindStatusCondition(p.Status.Conditions, api.ConditionLastScanSucceeded)
	failed := c != nil && c.Status == metav1.ConditionFalse
	// A failed scan records no checksum, so only the generation shows that it had the current settings.
	changed := p.Annotations[api.AnnotationRegistryChecksum] != hashRegistry(p.Spec.Registry)
	tried := failed && c.ObservedGeneration == p.Generation
	if (changed && !tried) || p.Status.LastScanTime == nil {
		return next{full: true}
	}
	if c != nil && c.ObservedGeneration > 0 && c.ObservedGeneration < p.Generation { // apply waits for a scan of its spec
		return next{full: !p.Status.PartialScanAvailable}
	}
	wait := scanInterval(p)
	if failed {
		failing := p.Status.LastScanTime.Sub(c.LastTransitionTime.Time)
		wait = min(wait, max(failing, timing.RetryMin), timing.RetryMax)
	}
	return next{in: max(0, p.Status.LastScanTime.Add(wait).Sub(now)), full: changed || !p.Status.PartialScanAvailable}
}

func scanInterval(p *api.PackageRepository) time.Duration {
	if p.Spec.ScanInterval != nil && p.Spec.ScanInterval.Duration > 0 {
		return p.Spec.ScanInterval.Duration
	}
	interval, err := time.ParseDuration(api.DefaultScanInterval)
	if err != nil {
		return time.Hour // can't happen: a test parses the constant
	}
	return interval
}

// hashRegistry identifies registry settings without revealing credentials.
func hashRegistry(r api.RegistrySpec) string {
	data, err := json.Marshal(r)
	if err != nil {
		return "" // can't happen: the struct has only strings
	}
	sum := sha256.Sum256(data)
	return hex.EncodeToString(sum[:])
}

// scan starts a scan if it is due. It reads from the API server, because the cache may not
// show yet that the last scan has ended.
func (r *repositories) scan(ctx context.Context, name string) (reconcile.Result, error) {
	p := &api.PackageRepository{}
	if err := r.reader.Get(ctx, types.NamespacedName{Name: name}, p); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	list := &api.PackageRepositoryOperationList{}
	if err := r.reader.List(ctx, list); err != nil {
		return reconcile.Result{}, fmt.Errorf("list the operations of PackageRepository %s: %w", name, err)
	}
	for i := range list.Items {
		o := &list.Items[i]
		if o.Spec.PackageRepositoryName == name && !isCompleted(o) {
			return reconcile.Result{}, nil
		}
	}
	n := nextScan(p, r.clock.Now(), r.timing)
	if n.in > 0 {
		return reconcile.Result{RequeueAfter: n.in}, nil
	}
	_, err := createScan(ctx, r.client, p, r.clock.Now(), n.full)
	return reconcile.Result{}, err
}

// createScan returns the name of the operation.
func createScan(
	ctx context.Context, c client.Client, p *api.PackageRepository, now time.Time, full bool,
) (string, error) {
	o := &api.PackageRepositoryOperation{
		ObjectMeta: metav1.ObjectMeta{
			Name: p.Name + "-" + strconv.FormatInt(now.UnixMilli(), 36),
			Labels: map[string]string{
				api.LabelRepository: p.Name, api.LabelOperationType: strings.ToLower(api.OperationUpdate), api.LabelOperationTrigger: api.TriggerAuto,
			},
			OwnerReferences: []metav1.OwnerReference{ownerReference(p)},
		},
		Spec: api.PackageRepositoryOperationSpec{
			PackageRepositoryName: p.Name,
			Type:                  api.OperationUpdate,
			Update:                &api.OperationOptions{FullScan: full},
		},
	}
	err := c.Create(ctx, o)
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return "", fmt.Errorf("start a scan of PackageRepository %s: %w", p.Name, err)
	}
	return o.Name, nil
}

func ownerReference(p *api.PackageRepository) metav1.OwnerReference {
	return metav1.OwnerReference{
		APIVersion: api.GroupVersion().String(),
		Kind:       api.KindPackageRepository,
		Name:       p.Name,
		UID:        p.UID,
	}
}

// listOperations lists the operations of a repository, newest first.
func (r *repositories) listOperations(ctx context.Context, name string) ([]api.PackageRepositoryOperation, error) {
	list := &api.PackageRepositoryOperationList{}
	if err := r.client.List(ctx, list, client.MatchingFields{repositoryIndex: name}); err != nil {
		return nil, fmt.Errorf("list the operations of PackageRepository %s: %w", name, err)
	}
	slices.SortFunc(list.Items, func(a, b api.PackageRepositoryOperation) int {
		c := b.CreationTimestamp.Compare(a.CreationTimestamp.Time)
		if c != 0 {
			return c
		}
		return cmp.Compare(b.Name, a.Name)
	})
	return list.Items, nil
}

// prune deletes all but the newest keptOperations operations.
func (r *repositories) prune(ctx context.Context, newestFirst []api.PackageRepositoryOperation) error {
	for i := keptOperations; i < len(newestFirst); i++ {
		err := r.client.Delete(ctx, &newestFirst[i])
		if client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("delete the old operation %s: %w", newestFirst[i].Name, err)
		}
	}
	return nil
}

func (r *repositories) setPhase(ctx context.Context, p *api.PackageRepository, phase api.Phase, message string) error {
	base := p.DeepCopy()
	p.Status.Phase = phase
	p.Status.Message = message
	if equality.Semantic.DeepEqual(base.Status, p.Status) {
		return nil
	}
	err := r.client.Status().Patch(ctx, p, client.MergeFrom(base))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("write the status of PackageRepository %s: %w", p.Name, err)
	}
	return nil
}

// remove deletes the versions of a repository. Once they are deleted, it removes the
// finalizer of the repository.
func (r *repositories) remove(ctx context.Context, p *api.PackageRepository) error {
	list := &api.ApplicationPackageVersionList{}
	if err := r.client.List(ctx, list, client.MatchingLabels{api.LabelRepository: p.Name}); err != nil {
		return fmt.Errorf("list the versions of PackageRepository %s: %w", p.Name, err)
	}
	var used []string
	for i := range list.Items {
		v := &list.Items[i]
		if v.DeletionTimestamp.IsZero() {
			err := r.client.Delete(ctx, v)
			if client.IgnoreNotFound(err) != nil {
				return fmt.Errorf("delete ApplicationPackageVersion %s: %w", v.Name, err)
			}
		}
		for _, u := range v.Status.UsedBy {
			used = append(used, u.Namespace+"/"+u.Name)
		}
	}
	if len(list.Items) == 0 {
		base := p.DeepCopy()
		if !controllerutil.RemoveFinalizer(p, api.FinalizerRepository) {
			return nil
		}
		err := r.client.Patch(ctx, p, client.MergeFromWithOptions(base, client.MergeFromWithOptimisticLock{}))
		return ignoreStale(err)
	}
	message := fmt.Sprintf("deleting %d versions", len(list.Items))
	if len(used) > 0 {
		slices.Sort(used)
		message = fmt.Sprintf("Applications still use versions from this repository: %s",
			wording.List(slices.Compact(used), 5))
	}
	return r.setPhase(ctx, p, api.PhaseTerminating, message)
}
