package controller

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/catalog"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/scan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// operations reconciles PackageRepositoryOperations: it scans repositories.
type operations struct {
	client client.Client
	// reader reads from the API server. The cache may not show yet that an operation is
	// completed, and each operation runs only once.
	reader client.Reader
	open   func(api.RegistrySpec) (catalog.Catalog, error)
	gate   *workerLimit
	clock  clock.PassiveClock
	timing Timing
	log    *slog.Logger
}

// outcome is the result of an operation.
type outcome struct {
	// reason is "" on success.
	reason, message string
	// result is nil if the packages couldn't be listed.
	result *scan.Result
}

// Reconcile runs one operation once. An interrupted scan starts again from the beginning,
// which is safe.
func (r *operations) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	o := &api.PackageRepositoryOperation{}
	if err := r.reader.Get(ctx, request.NamespacedName, o); err != nil {
		return reconcile.Result{}, client.IgnoreNotFound(err)
	}
	if isCompleted(o) || !o.DeletionTimestamp.IsZero() {
		return reconcile.Result{}, nil
	}
	leave, ok := r.gate.tryAcquire(o.Spec.PackageRepositoryName, request)
	if !ok {
		return reconcile.Result{}, nil // the gate queues the request again
	}
	defer leave()
	if err := r.begin(ctx, o); err != nil {
		return reconcile.Result{}, err
	}
	repository := &api.PackageRepository{}
	err := r.client.Get(ctx, types.NamespacedName{Name: o.Spec.PackageRepositoryName}, repository)
	if apierrors.IsNotFound(err) {
		return reconcile.Result{}, r.end(ctx, o, outcome{
			reason:  api.ReasonRepositoryNotFound,
			message: "PackageRepository " + o.Spec.PackageRepositoryName + " not found",
		})
	}
	if err != nil {
		return reconcile.Result{}, fmt.Errorf("get PackageRepository %s: %w", o.Spec.PackageRepositoryName, err)
	}
	if err := r.adopt(ctx, o, repository); err != nil {
		return reconcile.Result{}, err
	}
	if !repository.DeletionTimestamp.IsZero() {
		return reconcile.Result{}, r.end(ctx, o, outcome{
			reason:  api.ReasonRepositoryNotFound,
			message: "PackageRepository " + repository.Name + " is being deleted",
		})
	}
	scanned, err := r.scan(ctx, repository, o.Spec.Update)
	if err != nil {
		return reconcile.Result{}, err
	}
	if err := r.report(ctx, repository, o.Spec.Update, scanned); err != nil {
		return reconcile.Result{}, err
	}
	return reconcile.Result{}, r.end(ctx, o, scanned)
}

func isCompleted(o *api.PackageRepositoryOperation) bool {
	return meta.IsStatusConditionTrue(o.Status.Conditions, api.ConditionCompleted)
}

// adopt labels an operation that a user created, and makes the repository its owner.
func (r *operations) adopt(ctx context.Context, o *api.PackageRepositoryOperation, p *api.PackageRepository) error {
	if len(o.OwnerReferences) > 0 {
		return nil
	}
	base := o.DeepCopy()
	o.OwnerReferences = []metav1.OwnerReference{ownerReference(p)}
	metav1.SetMetaDataLabel(&o.ObjectMeta, api.LabelRepository, p.Name)
	metav1.SetMetaDataLabel(&o.ObjectMeta, api.LabelOperationType, strings.ToLower(o.Spec.Type))
	metav1.SetMetaDataLabel(&o.ObjectMeta, api.LabelOperationTrigger, api.TriggerManual)
	err := r.client.Patch(ctx, o, client.MergeFrom(base))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("label PackageRepositoryOperation %s: %w", o.Name, err)
	}
	return nil
}

func (r *operations) begin(ctx context.Context, o *api.PackageRepositoryOperation) error {
	if o.Status.StartTime != nil {
		return nil
	}
	base := o.DeepCopy()
	o.Status.StartTime = &metav1.Time{Time: r.clock.Now()}
	meta.SetStatusCondition(&o.Status.Conditions, metav1.Condition{
		Type:               api.ConditionCompleted,
		Status:             metav1.ConditionFalse,
		Reason:             "Scanning",
		ObservedGeneration: o.Generation,
	})
	return r.write(ctx, o, base)
}

func (r *operations) end(ctx context.Context, o *api.PackageRepositoryOperation, scanned outcome) error {
	base := o.DeepCopy()
	o.Status.CompletionTime = &metav1.Time{Time: r.clock.Now()}
	if scanned.result != nil {
		o.Status.Packages = scanned.result.Report.DeepCopy()
	}
	c := metav1.Condition{
		Type:               api.ConditionProcessed,
		Status:             metav1.ConditionTrue,
		Reason:             api.ConditionProcessed,
		ObservedGeneration: o.Generation,
	}
	if scanned.reason != "" {
		c.Status = metav1.ConditionFalse
		c.Reason = scanned.reason
		c.Message = scanned.message
	}
	meta.SetStatusCondition(&o.Status.Conditions, c)
	meta.SetStatusCondition(&o.Status.Conditions, metav1.Condition{
		Type:               api.ConditionCompleted,
		Status:             metav1.ConditionTrue,
		Reason:             api.ConditionCompleted,
		ObservedGeneration: o.Generation,
	})
	return r.write(ctx, o, base)
}

func (r *operations) write(ctx context.Context, o, base *api.PackageRepositoryOperation) error {
	err := r.client.Status().Patch(ctx, o, client.MergeFrom(base))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("write the status of PackageRepositoryOperation %s: %w", o.Name, err)
	}
	return nil
}

// scan scans a repository and creates objects for new versions. The error is about this cluster.
// Errors of the repository are in the outcome.
func (r *operations) scan(
	ctx context.Context, p *api.PackageRepository, options *api.OperationOptions,
) (outcome, error) {
	c, err := r.open(p.Spec.Registry)
	if err != nil {
		return outcome{reason: api.ReasonRegistryClientFailed, message: err.Error()}, nil
	}
	limit := r.timing.ScanTimeout
	if options != nil && options.Timeout != nil && options.Timeout.Duration > 0 {
		limit = options.Timeout.Duration
	}
	within, cancel := context.WithTimeoutCause(ctx, limit, fmt.Errorf("the scan took longer than %s", limit))
	defer cancel()
	found, err := scan.Look(within, c)
	switch {
	case ctx.Err() != nil:
		return outcome{}, context.Cause(ctx)
	case within.Err() != nil:
		return outcome{reason: api.ReasonTimeout, message: context.Cause(within).Error()}, nil
	case err != nil:
		return outcome{reason: api.ReasonListingFailed, message: err.Error()}, nil
	}
	known, err := r.listKnown(ctx, p)
	if err != nil {
		return outcome{}, err
	}
	result := scan.Decide(known, found, options != nil && options.FullScan)
	refused, err := r.createResults(ctx, p, result)
	if err != nil {
		return outcome{}, err
	}
	result.Refuse(refused)
	scanned := outcome{result: &result}
	broken := result.Broken()
	if len(broken) > 0 {
		scanned.reason = api.ReasonPackagesFailed
		scanned.message = brokenText(broken)
	}
	return scanned, nil
}

func brokenText(broken []api.FailedPackage) string {
	var all []string
	for _, b := range broken {
		for _, e := range b.Errors {
			all = append(all, b.Name+": "+e.Message)
		}
	}
	return strings.Join(wording.Shorten(all, 3), "; ")
}

// listKnown returns the packages and versions of a repository that the cluster already has.
func (r *operations) listKnown(ctx context.Context, p *api.PackageRepository) (scan.Known, error) {
	list := &api.ApplicationPackageVersionList{}
	if err := r.client.List(ctx, list, client.MatchingLabels{api.LabelRepository: p.Name}); err != nil {
		return scan.Known{}, fmt.Errorf("list the versions of PackageRepository %s: %w", p.Name, err)
	}
	known := scan.Known{Versions: map[string][]string{}}
	for i := range list.Items {
		spec := list.Items[i].Spec
		known.Versions[spec.PackageName] = append(known.Versions[spec.PackageName], spec.PackageVersion)
	}
	for _, listed := range p.Status.Packages {
		known.Packages = append(known.Packages, listed.Name)
	}
	return known, nil
}

// report writes the result of the scan to the status of the repository.
func (r *operations) report(
	ctx context.Context, p *api.PackageRepository, options *api.OperationOptions, scanned outcome,
) error {
	full := options != nil && options.FullScan
	if scanned.result != nil && full {
		if err := r.recordChecksum(ctx, p); err != nil {
			return err
		}
	}
	base := p.DeepCopy()
	now := metav1.NewTime(r.clock.Now().Truncate(time.Second))
	p.Status.LastScanTime = &now
	p.Status.Message = scanned.message
	if scanned.result != nil {
		p.Status.Packages = scanned.result.Packages
		p.Status.PackagesCount = len(scanned.result.Packages)
		count := len(scanned.result.New)
		if count > 0 {
			p.Status.LastChangeTime = &now
			p.Status.LastNewVersions = count
		}
		p.Status.PartialScanAvailable = p.Status.PartialScanAvailable || full
	}
	c := metav1.Condition{
		Type:               api.ConditionLastScanSucceeded,
		Status:             metav1.ConditionTrue,
		Reason:             api.ConditionLastScanSucceeded,
		ObservedGeneration: p.Generation,
		LastTransitionTime: now,
	}
	if scanned.reason != "" {
		c.Status = metav1.ConditionFalse
		c.Reason = scanned.reason
		c.Message = scanned.message
	}
	meta.SetStatusCondition(&p.Status.Conditions, c)
	err := r.client.Status().Patch(ctx, p, client.MergeFrom(base))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("write the status of PackageRepository %s: %w", p.Name, err)
	}
	if c.Status == metav1.ConditionFalse {
		r.log.Warn("repository scan failed", "repository", p.Name, "full", full, "error", scanned.message)
		return nil
	}
	r.log.Info("repository scanned", "repository", p.Name, "full", full, "new", p.Status.LastNewVersions)
	return nil
}

// recordChecksum records the registry settings of a full scan as a checksum.
func (r *operations) recordChecksum(ctx context.Context, p *api.PackageRepository) error {
	sum := hashRegistry(p.Spec.Registry)
	if p.Annotations[api.AnnotationRegistryChecksum] == sum {
		return nil
	}
	base := p.DeepCopy()
	metav1.SetMetaDataAnnotation(&p.ObjectMeta, api.AnnotationRegistryChecksum, sum)
	err := r.client.Patch(ctx, p, client.MergeFrom(base))
	if client.IgnoreNotFound(err) != nil {
		return fmt.Errorf("annotate PackageRepository %s: %w", p.Name, err)
	}
	return nil
}

// createResults creates and labels the objects that result from a scan. It returns the versions that can't
// have an object in refused. The error contains only failures that a retry may fix.
func (r *operations) createResults(
	ctx context.Context, p *api.PackageRepository, result scan.Result,
) (refused map[scan.Version]string, err error) {
	var faults []error
	refused = map[scan.Version]string{}
	made := map[string]bool{}
	for _, v := range append(result.New, result.Present...) {
		if !made[v.Package] {
			made[v.Package] = true
			faults = append(faults, r.makePackage(ctx, p.Name, v.Package, result.Channels[v.Package]))
		}
	}
	for _, v := range result.New {
		err := r.makeVersion(ctx, p, v)
		var taken *takenError
		if errors.As(err, &taken) || apierrors.IsInvalid(err) {
			refused[v] = err.Error()
			err = nil
		}
		faults = append(faults, err)
	}
	for _, v := range result.Present {
		faults = append(faults, r.exists(ctx, p, v, "true"))
	}
	for _, v := range result.Gone {
		faults = append(faults, r.exists(ctx, p, v, "false"))
	}
	return refused, errors.Join(faults...)
}
