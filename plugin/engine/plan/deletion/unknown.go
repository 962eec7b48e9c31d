package deletion

import (
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/types"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// reportUnknown handles the errors of the reads that a question about an object needs. An empty question
// means that another line of the plan reports a missing right. An optional deletion needs an answer to its questions.
func (c *check) reportUnknown(o *plan.Object, question string, unread ...error) {
	for _, err := range unread {
		switch cluster.JudgeRead(err) {
		case cluster.ReadAnswered:
		case cluster.ReadDenied:
			if question != "" && o.IsOptional {
				c.hold(o, err)
			} else if question != "" {
				denial := c.plan.Actor.DescribeDenial("list them")
				c.plan.Remarks.Add(plan.NotChecked(plan.TypeDeletion, "not checked: %s, because %s", question, denial))
			}
		case cluster.ReadFailed:
			c.hold(o, err)
		}
	}
}

// hold leaves an operation to a later run. The first failure counts.
func (c *check) hold(o *plan.Object, readErr error) {
	if c.failures[o] == nil {
		c.failures[o] = readErr
	}
}

func describeFailure(readErr error) string {
	return "a check before its deletion failed: " + readErr.Error()
}

// spreadHolds holds the deletions that would take a held object along, or might remove a controller that the
// next run needs for it.
func spreadHolds(c *check) {
	if len(c.failures) == 0 {
		return
	}
	held := map[types.UID]error{}
	var commonErr error
	for _, o := range slices.Concat(c.leftOver, c.plan.Objects) {
		readErr := c.failures[o]
		if readErr != nil && o.Op == plan.OpDelete {
			held[o.UID] = readErr
			if commonErr == nil && needsController(o) {
				commonErr = readErr
			}
		}
	}
	for _, o := range c.plan.Objects {
		if o.Op == plan.OpDelete {
			c.reportUnknown(o, "", commonErr)
		}
		for _, m := range c.cascades[o].members {
			c.reportUnknown(o, "", held[m.GetUID()])
		}
	}
}

// needsController reports whether the deletion of an object hangs without its operator.
func needsController(o *plan.Object) bool {
	if kinds.IsDefinition(o.Ref) {
		return fields.TextAt(o.Live, "spec", "conversion", "strategy") == "Webhook"
	}
	return isCustom(o.Ref) && object.Field(o.Live, "metadata", "finalizers") != nil
}

// settle takes the used and the held objects out of the run. It reports whether there were any.
func settle(c *check, usages map[*plan.Object]*usage) (hasChanged bool) {
	spreadHolds(c)
	c.plan.Objects = slices.DeleteFunc(c.plan.Objects, func(o *plan.Object) bool {
		readErr := c.failures[o]
		if !o.Op.Writes() || (readErr == nil && usages[o] == nil) {
			return false
		}
		hasChanged = true
		if o.Op != plan.OpDelete {
			o.Fail(fmt.Errorf("it may delete other objects, and the check for them failed: %w", readErr))
			return false
		}
		stays := plan.NewLeftover(o.Manifest, o.Key)
		stays.Reason = usages[o].describeWithRemedy()
		stays.InUse = usages[o] != nil
		if !stays.InUse {
			stays.Reason = describeFailure(readErr)
			stays.Unchecked = !o.IsOptional
			stays.IsHeld = !o.IsOptional
		}
		c.plan.Leftover = append(c.plan.Leftover, stays)
		c.leftOver = append(c.leftOver, o)
		return true
	})
	return hasChanged
}
