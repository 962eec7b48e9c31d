package rules

import (
	"fmt"
	"strconv"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
)

// Renews reports whether an object asks for an update although its content is unchanged.
func Renews(o object.Object) bool {
	annotations := fields.MapAt(o.Body, "metadata", "annotations")
	return annotations[KappNonce] == "" || annotations[KappRenewDuration] != nil
}

// Renewed returns an object with the annotations that cause its update. live may be nil. The
// values follow from the live object, so that a saved plan can still be applied a little later.
func Renewed(o object.Object, live map[string]any, now time.Time) (object.Object, error) {
	o.Body = o.DeepCopy().Body
	annotations := fields.MapAt(o.Body, "metadata", "annotations")
	before := object.Object{Body: live}
	if annotations[KappNonce] == "" {
		last, _ := strconv.ParseInt(before.Annotation(KappNonce), 10, 64) // any other text counts as 0
		annotations[KappNonce] = strconv.FormatInt(last+1, 10)
	}
	if annotations[KappRenewDuration] == nil {
		return o, nil
	}
	period, err := time.ParseDuration(o.Annotation(KappRenewDuration))
	if err != nil || period < 0 {
		return o, fmt.Errorf("annotation %s: wanted a duration such as 24h, found %q",
			KappRenewDuration, brief(o.Annotation(KappRenewDuration)))
	}
	if live == nil {
		return o, nil
	}
	created, _ := time.Parse(time.RFC3339, fields.TextAt(live, "metadata", "creationTimestamp"))
	renewed, err := time.Parse(time.RFC3339, before.Annotation(KappLastRenewed))
	if now.Sub(created) >= period && now.Sub(renewed) >= period {
		annotations[KappLastRenewed] = now.Truncate(period / 10).UTC().Format(time.RFC3339)
	} else if err == nil {
		annotations[KappLastRenewed] = before.Annotation(KappLastRenewed)
	}
	return o, nil
}
