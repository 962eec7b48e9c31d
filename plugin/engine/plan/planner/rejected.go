package planner

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/apierror"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// updateRefusedNote explains a refusal that names no changed field. Another manager may have set a field
// that is incompatible with the new values. Such a field isn't removed.
const updateRefusedNote = "the server accepts the desired object as a new object, but not as an update. Either a changed field can never be updated, " +
	"or a field set by another manager blocks the change. In that case, remove the field with kubectl edit and apply again"

// addedInTheWayNote explains a refusal that --remove-added resolves.
const addedInTheWayNote = "a field that was added by hand blocks the update: use --remove-added"

// claimTemplateNote explains the limits of replacing a StatefulSet.
const claimTemplateNote = "a new PVC template only applies to new PVCs. A replacement keeps the existing PVCs with their size. " +
	"To expand one, raise its spec.resources.requests.storage with kubectl edit pvc"

// blockRejected handles the server's refusal of an update. The object is blocked if a replacement
// would help. Otherwise it fails.
func blockRejected(ctx context.Context, s *subject) error {
	err := s.comparison.dryRunErr
	if err == nil {
		return nil
	}
	isBlocked, probeErr := isOnlyRefusedAsUpdate(ctx, s, err)
	switch {
	case probeErr != nil:
		s.failAfterTimeout(probeErr)
	case isBlocked:
		s.SetOp(plan.OpBlocked, describeRefusal(s, err))
		s.DryRun.AwaitsBinding = awaitsBinding(s, apierror.Causes(err))
		if isRuleDropped(s, err) {
			s.refusalErr = err
		}
		if s.comparison.isBlockedByAdded {
			s.AddFinding(plan.Note(plan.TypeComparison, "%s", addedInTheWayNote))
			return nil
		}
		if !markImmutable(s.Differences, apierror.Causes(err), apierror.MentionsImmutable(err)) {
			s.AddFinding(plan.Note(plan.TypeComparison, "%s", updateRefusedNote))
		}
		if slices.ContainsFunc(s.Differences, func(d plan.Difference) bool { return d.Under("spec.volumeClaimTemplates") }) {
			s.AddFinding(plan.Note(plan.TypeComparison, "%s", claimTemplateNote))
		}
	default:
		s.Fail(newUpdateError(s, err))
		s.refusalErr = err
		s.DryRun.Rejection = classifyRejection(s.Err, err)
		s.DryRun.HasTimedOut = apierror.IsTimeout(err)
	}
	return nil
}

// awaitsBinding reports whether a pending PVC only differs in the fields that a bound one may change.
func awaitsBinding(s *subject, causes []metav1.StatusCause) bool {
	isLasting := func(d plan.Difference) bool {
		return d.Under("spec") && !isExempt(strings.TrimPrefix(d.Path, "."), causes)
	}
	isPending := s.Ref.GroupKind() == kinds.PersistentVolumeClaim && fields.TextAt(s.Live, "status", "phase") == "Pending"
	return isPending && len(causes) == 1 && !slices.ContainsFunc(s.Differences, isLasting)
}

// classifyRejection takes the error of the planned object, and the server's answer behind it.
func classifyRejection(objectErr, serverErr error) plan.Rejection {
	switch {
	case errors.As(objectErr, new(plan.LocatedError)):
		return plan.Denied
	case !apierror.IsDenial(serverErr):
		return plan.NotRejected
	case apierror.IsWebhookFailure(serverErr), apierror.IsEscalation(serverErr):
		return plan.Unjudged
	}
	return plan.Denied
}

// isRuleDropped reports whether the definition in the files lacks the rules that refuse an update.
func isRuleDropped(s *subject, err error) bool {
	if s.definition == nil {
		return false
	}
	text := fmt.Sprint(s.definition.definition)
	return !slices.ContainsFunc(apierror.Causes(err), func(c metav1.StatusCause) bool {
		return strings.Contains(text, strings.TrimPrefix(apierror.WithoutValue(c.Message), "failed rule: "))
	})
}

// isOnlyRefusedAsUpdate reports whether the server refuses the body only as an update. A CEL rule
// may return any message. For an unknown message it therefore dry-runs the body under another name.
// The error is a timeout of that dry run.
func isOnlyRefusedAsUpdate(ctx context.Context, s *subject, refusalErr error) (bool, error) {
	if !apierrors.IsInvalid(refusalErr) || apierror.IsAdmissionDenied(refusalErr) { // a replacement would bypass the rule
		return false, nil
	}
	if apierror.MentionsImmutable(refusalErr) {
		return true, nil
	}
	_, err := dryRunAsNew(ctx, s, s.Request.Send)
	if err != nil && apierror.IsTimeout(err) {
		return false, err
	}
	return err == nil, nil
}

// newUpdateError prefers the file lines that don't match the schema to the server's text.
func newUpdateError(s *subject, err error) error {
	faults := findFaults(s)
	switch {
	case len(faults) > 0 && faults[0].Certain:
		return plan.LocatedError(newSchemaError(s, faults).Error())
	case apierrors.IsInvalid(err):
		return fmt.Errorf("%s: the object is invalid: %s", s.Desired.Origin, describeRefusal(s, err))
	default:
		return fmt.Errorf("%s: %s%s", s.Desired.Origin, s.Scrub(err.Error()), apierror.SizeSuffix(err, s.Request.Send))
	}
}

// markImmutable marks the refused differences as immutable and reports whether there are any.
// Unless the error mentions immutability (said), a cause must point at the difference itself. A
// refusal of the whole spec may have any reason.
func markImmutable(differences []plan.Difference, causes []metav1.StatusCause, said bool) bool {
	var refused, exempt []int
	for i, d := range differences {
		path := strings.TrimPrefix(d.Path, ".")
		switch {
		case d.Verdict == plan.VerdictIneffective || d.Verdict == plan.VerdictRelease:
		case isPointedAt(path, causes):
			refused = append(refused, i)
		case !said || !overlapsCause(path, causes):
		case isExempt(path, causes):
			exempt = append(exempt, i)
		default:
			refused = append(refused, i)
		}
	}
	if len(refused) == 0 {
		refused = exempt // an exception can have conditions, such as a bound claim
	}
	for _, i := range refused {
		differences[i].Verdict = plan.VerdictImmutable
	}
	return len(refused) > 0
}

// overlapsCause reports whether a cause overlaps the path. A refusal without causes matches every
// path.
func overlapsCause(path string, causes []metav1.StatusCause) bool {
	return len(causes) == 0 || slices.ContainsFunc(causes, func(c metav1.StatusCause) bool {
		return c.Field != "" && (strings.HasPrefix(path, c.Field) || strings.HasPrefix(c.Field, path))
	})
}

// isPointedAt reports whether a cause names the path or a field below it. A missing field doesn't count, because a
// new object needs it too.
func isPointedAt(path string, causes []metav1.StatusCause) bool {
	return slices.ContainsFunc(causes, func(c metav1.StatusCause) bool {
		return c.Type != metav1.CauseTypeFieldValueRequired && isAtOrBelow(c.Field, path)
	})
}

func isAtOrBelow(path, parent string) bool {
	rest, ok := strings.CutPrefix(path, parent)
	return ok && (rest == "" || rest[0] == '.' || rest[0] == '[')
}

var (
	// exceptions finds the mutable fields in a refusal of a whole spec. The server words it this way
	// for Pods and claims, and older servers also for StatefulSets.
	exceptions = regexp.MustCompile(`(?:fields other than|after creation except) (.*)`)
	fieldName  = regexp.MustCompile(`[\w.\[\]*]+`)
	listItem   = regexp.MustCompile(`\[[^]]*\]`)
)

// isExempt reports whether a cause lists the path among the fields that may change.
func isExempt(path string, causes []metav1.StatusCause) bool {
	path = listItem.ReplaceAllString(path, "[*]")
	for _, c := range causes {
		list := exceptions.FindStringSubmatch(c.Message)
		if list == nil {
			continue
		}
		for _, name := range fieldName.FindAllString(list[1], -1) {
			if isAtOrBelow(path, name) || isAtOrBelow(path, c.Field+"."+name) {
				return true
			}
		}
	}
	return false
}
