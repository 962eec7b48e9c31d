package planner

import (
	"context"
	"fmt"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/admission"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/handover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/takeover"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/links"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// In an exchange, an exclusive value such as a host moves from its current holder to its next holder. While the current
// holder has the value, the server refuses the next holder, or the next holder reports the collision.

// currentHolder is a live object that no longer has an exclusive value in the files.
type currentHolder struct {
	ref   object.Ref
	value links.Exclusive
	// subject is nil if the object has left the files. removed is nil otherwise.
	subject *subject
	removed *removedEntry
}

// findCurrentHolders finds the exchanges of a plan. It sends no request unless an exclusive value moves to a new object.
func findCurrentHolders(ctx context.Context, d *Draft) error {
	index := indexCurrentHolders(d)
	if len(index) == 0 || d.planner.RuleList.handovers == nil {
		return nil
	}
	for _, s := range d.subjects {
		if err := addRefusedNextHolder(ctx, d, s, index); err != nil {
			return err
		}
		if len(s.currentHolders) == 0 {
			addAcceptedNextHolder(d, s, index)
		}
	}
	return nil
}

// addRefusedNextHolder sets the current holders of an object if the server refuses it because of them.
func addRefusedNextHolder(ctx context.Context, d *Draft, s *subject, index map[links.Exclusive][]currentHolder) error {
	if s.Op != plan.OpCreate && s.refusalErr == nil {
		return nil
	}
	candidates := listCurrentHolders(index, s)
	if len(candidates) == 0 {
		return nil
	}
	if err := dryRunUnchecked(ctx, s); err != nil {
		return err
	}
	refusal := admission.Refusal{Object: s.Object, Err: s.refusalErr}
	collides := func(g currentHolder) bool { return refusal.IsCollisionWith(g.ref) }
	if s.refusalErr == nil || !slices.ContainsFunc(candidates, collides) {
		return nil
	}
	if err := validateNewService(ctx, s); err != nil {
		return err
	}
	s.currentHolders = candidates
	for _, g := range s.currentHolders {
		x, err := newExchange(ctx, d, g, s)
		if err != nil {
			return err
		}
		d.exchanges = append(d.exchanges, x)
	}
	return nil
}

// addAcceptedNextHolder notes the collisions that an object may report during the run. An earlier run may have
// written it.
func addAcceptedNextHolder(d *Draft, s *subject, index map[links.Exclusive][]currentHolder) {
	for _, value := range slice.Filter(links.ListExclusives(s.Ref, s.Desired.Body), links.Exclusive.IsReported) {
		for _, g := range index[value] {
			d.possibleExchanges = append(d.possibleExchanges, handover.Exchange{CurrentHolder: g.ref, NextHolder: s.Object, Value: value.String()})
		}
	}
}

// newExchange asks whether a deleted current holder could be restored.
func newExchange(ctx context.Context, d *Draft, g currentHolder, nextHolder *subject) (x handover.Exchange, err error) {
	x = handover.Exchange{CurrentHolder: g.ref, NextHolder: nextHolder.Object, Value: g.value.String()}
	if g.removed == nil {
		return x, nil
	}
	live := d.live[g.ref].Object
	x.WhyUnrestorable, err = dryRunRestoration(ctx, d, g, live)
	if err != nil {
		return x, err
	}
	entry := g.removed.entry
	recorded := d.planner.Hasher.Reveal(entry.LastApplied(), entry.HiddenPaths(), live)
	if x.WhyUnrestorable != "" || object.GVKOf(recorded) != object.GVKOf(live) { // also if the record has only a hash
		return x, nil
	}
	denial, err := dryRunRestoration(ctx, d, g, recorded)
	x.NeedsLiveEdits = denial != ""
	return x, err
}

// dryRunRestoration returns the message of a policy that would refuse to recreate a deleted current holder, or "".
// The server runs admission before it finds that the name exists. Other refusals prove nothing, since the live
// current holder still has its host, its ports and its share of a quota.
func dryRunRestoration(ctx context.Context, d *Draft, g currentHolder, body map[string]any) (denial string, _ error) {
	body = object.StripServerFields(compare.WithoutStatus(body))
	options := cluster.WriteOptions{DryRun: true, Manager: takeover.PatchManager}
	_, err := d.planner.Cluster.Create(ctx, g.removed.mapping, body, options)
	refusal := admission.Refusal{Err: err}
	switch {
	case err == nil, apierrors.IsAlreadyExists(err):
		return "", nil
	case apierror.IsAdmissionDenied(err) && !refusal.IsCollisionWith(g.ref):
		return apierror.Message(err), nil
	case apierror.IsAdmissionDenied(err), apierrors.IsInvalid(err), apierrors.IsBadRequest(err), apierrors.IsForbidden(err):
		return "", nil
	case isInterrupted(err):
		return "", err
	}
	// The server's message may quote a secret value of the current holder.
	return "", fmt.Errorf("check whether %s can be restored: its dry run failed. Try again, or use -v 6 to see the requests", g.ref)
}

// validateNewService makes the refusal of a new Service final if it is also invalid without its node ports.
// The server allocates ports before it validates, so a collision hides all other faults.
func validateNewService(ctx context.Context, s *subject) error {
	if s.Ref.GroupKind() != kinds.Service || s.Live != nil {
		return nil
	}
	_, err := s.planner.RuleList.procedure.dryRunCreate(ctx, s, removeNodePorts(s.Request.Send))
	if isInterrupted(err) {
		return err
	}
	isInvalid := apierrors.IsInvalid(err) && !apierror.IsAdmissionDenied(err)
	if isInvalid && !strings.Contains(err.Error(), "already allocated") { // the current holder may have its address too
		s.Fail(newCreateError(s, err))
		s.refusalErr = nil
	}
	return nil
}

// removeNodePorts returns a copy of a Service for which the server chooses the node ports.
func removeNodePorts(service map[string]any) map[string]any {
	spec := fields.Copy(fields.MapAt(service, "spec"))
	var ports []any
	for _, port := range fields.MapsAt(spec, "ports") {
		port = fields.Copy(port)
		delete(port, "nodePort")
		ports = append(ports, port)
	}
	spec["ports"] = ports
	delete(spec, "healthCheckNodePort")
	service = fields.Copy(service)
	service["spec"] = spec
	return service
}

func indexCurrentHolders(d *Draft) map[links.Exclusive][]currentHolder {
	index := map[links.Exclusive][]currentHolder{}
	add := func(g currentHolder, desired map[string]any) {
		if d.live[g.ref] == nil {
			return
		}
		for _, value := range links.ListAddedExclusives(g.ref, desired, d.live[g.ref].Object) {
			g.value = value
			index[value] = append(index[value], g)
		}
	}
	for _, s := range d.subjects {
		switch {
		case s.Op.Writes():
			add(currentHolder{ref: s.Ref, subject: s}, s.PredictResult())
		case s.Op != plan.OpNone:
			add(currentHolder{ref: s.Ref, subject: s}, s.Desired.Body)
		}
	}
	for _, e := range d.removed {
		if e.movedTo == "" {
			add(currentHolder{ref: e.ref, removed: e}, nil)
		}
	}
	return index
}

// listCurrentHolders returns each object once that gives up a value which the next holder gets.
func listCurrentHolders(index map[links.Exclusive][]currentHolder, nextHolder *subject) (currentHolders []currentHolder) {
	seen := sets.New(nextHolder.Ref)
	for _, value := range links.ListAddedExclusives(nextHolder.Ref, nextHolder.Live, nextHolder.Desired.Body) {
		for _, g := range index[value] {
			if !seen.Has(g.ref) {
				seen.Insert(g.ref)
				currentHolders = append(currentHolders, g)
			}
		}
	}
	return currentHolders
}

// listWaitsForCurrentHolders returns nothing while the server refuses a current holder too.
func listWaitsForCurrentHolders(nextHolder *subject) (waits []plan.Wait) {
	for _, g := range nextHolder.currentHolders {
		wait := plan.Wait{For: g.ref, Until: plan.UntilWritten, Purpose: plan.ForExclusive}
		switch {
		case g.subject == nil:
			wait.Until = plan.UntilDeleted
		case g.subject.refusalErr != nil:
			return nil
		}
		waits = append(waits, wait)
	}
	return waits
}
