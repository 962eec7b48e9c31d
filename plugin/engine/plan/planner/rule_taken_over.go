package planner

import "context"

// refuseTakenOver refuses to change a recorded object whose label shows that another manifest took
// it over. The change is allowed if both manifests have the same content, for example to correct
// drift.
func refuseTakenOver(ctx context.Context, s *subject) (objectDecision, error) {
	if !s.recorded || !s.Op.Writes() {
		return nil, nil
	}
	claim, err := s.planner.Claims.findByLabel(ctx, s.Ref, s.Live, s.label, s.run.labels)
	if err != nil {
		return nil, err
	}
	if claim.ContentHash != "" && claim.ContentHash == s.ContentHash {
		return nil, nil
	}
	return respectClaim(s, claim), nil
}
