package planner

import "context"

// refuseTakenOver refuses to change a recorded object whose label shows that another manifest took
// it over. The change is allowed if both manifests have the same content, for example to correct
// drift.
func refuseTakenOver(ctx context.Context, t *target) error {
	if !t.recorded || !t.Op.Writes() {
		return nil
	}
	claim, err := t.planner.Claims.findByLabel(ctx, t.Ref, t.Live, t.label, t.run.labels)
	if err != nil {
		return err
	}
	if claim.ContentHash != "" && claim.ContentHash == t.ContentHash {
		return nil
	}
	respectClaim(t, claim)
	return nil
}
