package apply

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/slice"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wait"
)

// exchange has the objects that pass hosts or node ports to each other. If one of them isn't written, the run
// restores the others, so that each value has its old owner again.
type exchange struct {
	members   []*node
	isDecided bool
}

// indexExchanges joins each giver with its takers.
func (r *run) indexExchanges() {
	for _, giver := range r.nodes {
		if giver.planned == nil || !giver.planned.Handover.IsGiver {
			continue
		}
		if giver.exchange == nil {
			giver.exchange = &exchange{members: []*node{giver}}
		}
		for _, d := range giver.dependants {
			if slices.Contains(giver.planned.Handover.Successors, d.node.planned) {
				giver.exchange.add(d.node)
			}
		}
	}
}

// add adds a node together with the other members of its exchange.
func (x *exchange) add(n *node) {
	if n.exchange == x {
		return
	}
	added := []*node{n}
	if n.exchange != nil {
		added = n.exchange.members
	}
	for _, member := range added {
		member.exchange = x
	}
	x.members = append(x.members, added...)
}

// checkExchange restores the written members of an exchange, which may be nil, after the last write has ended
// and one has failed.
func (r *run) checkExchange(x *exchange) {
	isOpen := func(n *node) bool { return n.phase != phaseSettled && (!n.written || n.step == stepGone) }
	if x == nil || x.isDecided || slices.ContainsFunc(x.members, isOpen) {
		return
	}
	x.isDecided = true
	failed := slices.IndexFunc(x.members, func(n *node) bool { return !n.written && !n.outcome.isSuccess() })
	if failed < 0 {
		return
	}
	written := slice.Filter(x.members, func(n *node) bool { return n.written })
	slices.SortFunc(written, func(a, b *node) int { return cmp.Compare(b.position, a.position) })
	why := x.members[failed].name() + " " + describeOutcome(x.members[failed])
	for _, n := range written {
		r.setOutcome(n, OutcomeApplied, explanation{}) // it may still wait for its address
	}
	r.restoreNext(written, why)
}

// restoreNext restores the nodes one by one, also while the run stops.
func (r *run) restoreNext(nodes []*node, why string) {
	if len(nodes) == 0 {
		return
	}
	n := nodes[0]
	o := n.planned
	uid := n.uid
	r.restoring++
	go func() {
		restored, err := r.restore(o, uid)
		r.loop.Post(func() {
			r.restoring--
			r.handleRestored(n, restored, why, err)
			r.restoreNext(nodes[1:], why)
		})
	}()
}

func (r *run) handleRestored(n *node, restored *unstructured.Unstructured, why string, err error) {
	o := n.planned
	if err != nil {
		r.warn(n, "not completely restored after "+why+": "+errorText(err))
		return
	}
	n.isRestored = true
	n.written = false
	n.ready = false
	n.entry = nil
	n.outcome = OutcomeSkipped
	n.explanation = explanation{reason: "restored, because " + why}
	r.waiter.Send(wait.Drop{ID: n.id})
	r.warn(n, n.explanation.reason)
	session := r.exec.Sessions[o.Manifest]
	entry, wasRecorded := r.findEntry(o.Manifest, o.Ref)
	switch {
	case session == nil:
	case restored == nil || !wasRecorded:
		session.Removed(o.Key)
	default:
		entry.UID = string(restored.GetUID())
		entry.ResourceVersion = restored.GetResourceVersion()
		entry.InputKey = ""
		session.Applied(entry)
	}
}
