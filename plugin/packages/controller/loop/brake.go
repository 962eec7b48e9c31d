package loop

import (
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
)

// maxDoublings limits the growth of the pause.
const maxDoublings = 4

// Lane identifies the runs of one hook in one queue.
type Lane struct {
	Hook  *hook.Hook
	Queue string
}

// heldRun has the triggers of a lane that wait for the end of a pause.
type heldRun struct {
	triggers   []hook.Trigger
	isReleased bool
}

// Released is the work that may continue after a pause.
type Released struct {
	// HasValues means that new values need a reconciliation.
	HasValues bool
	// Lanes need a task that calls AdmitRun.
	Lanes []Lane
}

// Brake holds the next step of a loop until a pause is over. The zero value is ready to use.
type Brake struct {
	Ledger Ledger

	// reconciliation is the chain of the current reconciliation. values is the shortest chain that has
	// changed the values since its start, or nil.
	reconciliation Chain
	values         *Chain
	// writers has the hooks whose last run for watched objects has written objects.
	writers map[*hook.Hook]bool

	holdsValues bool
	held        map[Lane]heldRun
	// message describes the loop. It is "" without a loop.
	message string
	pauses  int
	ticks   int
}

// Message describes the current loop, or returns "".
func (b *Brake) Message() string { return b.message }

// Reconciliation returns the chain of the current reconciliation.
func (b *Brake) Reconciliation() Chain { return b.reconciliation }

// BeginReconciliation continues the chain of the new values, if they are the reason for the reconciliation.
func (b *Brake) BeginReconciliation(isForValues bool) {
	b.reconciliation = Chain{}
	if isForValues && b.values != nil {
		b.reconciliation = *b.values
	}
	b.values = nil
	b.holdsValues = false
}

// AdmitValues reports whether the new values of a hook may start a reconciliation now.
func (b *Brake) AdmitValues(h *hook.Hook, chain Chain) bool {
	if b.values == nil || chain.Length < b.values.Length {
		b.values = &chain
	}
	if !chain.IsLoop() {
		return true
	}
	b.holdsValues = true
	b.message = describeLoop(h, "the values", chain)
	return false
}

// SetWriter records whether the last run of a hook has written objects. Other hooks can continue a loop
// only through the values, so their runs aren't held.
func (b *Brake) SetWriter(h *hook.Hook, isWriter bool) {
	if b.writers == nil {
		b.writers = map[*hook.Hook]bool{}
	}
	b.writers[h] = isWriter
}

// AdmitRun returns the held triggers of a lane, followed by the new ones. It returns nil and holds them
// all if the run would continue a loop.
func (b *Brake) AdmitRun(lane Lane, triggers []hook.Trigger) []hook.Trigger {
	run := b.held[lane]
	run.triggers = append(run.triggers, triggers...)
	chain := b.Ledger.Trace(triggers)
	if run.isReleased || !chain.IsLoop() || !b.writers[lane.Hook] {
		delete(b.held, lane)
		return run.triggers
	}
	if b.held == nil {
		b.held = map[Lane]heldRun{}
	}
	b.held[lane] = run
	b.message = describeLoop(lane.Hook, "objects", chain)
	return nil
}

// Tick advances the time by the shortest pause. Each pause lasts twice as long as the previous one. The
// loop has ended if nothing is held, and the application isn't busy with its last step.
func (b *Brake) Tick(isBusy bool) Released {
	if !b.holdsValues && len(b.held) == 0 {
		if !isBusy {
			return b.Reset()
		}
		return Released{}
	}
	b.ticks++
	if b.ticks < 1<<min(b.pauses, maxDoublings) {
		return Released{}
	}
	b.pauses++
	return b.release()
}

// Reset ends the loop, and releases all held work.
func (b *Brake) Reset() Released {
	b.message = ""
	b.pauses = 0
	return b.release()
}

func (b *Brake) release() Released {
	released := Released{HasValues: b.holdsValues}
	b.holdsValues = false
	b.ticks = 0
	for lane, run := range b.held {
		if !run.isReleased {
			b.held[lane] = heldRun{triggers: run.triggers, isReleased: true}
			released.Lanes = append(released.Lanes, lane)
		}
	}
	return released
}

func describeLoop(h *hook.Hook, target string, chain Chain) string {
	cause := "each apply"
	if chain.Object.Name != "" {
		cause = "the application's own change of " + chain.Object.Brief()
	}
	return fmt.Sprintf("hook %s changes %s in a loop, so runs are delayed. Its trigger is %s", h.ID, target, cause)
}
