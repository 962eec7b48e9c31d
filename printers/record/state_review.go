package record

import (
	"cmp"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/review"
)

// driftMissing is the StateDrifted.Status of a deleted object.
const driftMissing = "live-missing"

// Review prints the drift in the changes view. context is the name of the kubeconfig context.
func (d *StateDrift) Review(context string, o printers.Options) error {
	out := review.Drift{Context: context, Added: d.Added}
	for _, m := range d.Manifests {
		shown := review.DriftedManifest{Name: m.Manifest, Notes: m.Notes}
		for _, object := range m.Objects {
			r := review.DriftedObject{Object: object.Planned}
			r.Kind, r.Namespace, r.Name, r.Missing = object.Kind, object.Namespace, object.Name, object.Status == driftMissing
			if !object.Drifts() {
				r.Unknown = cmp.Or(object.Reason, object.Status)
			}
			shown.Objects = append(shown.Objects, r)
		}
		out.Manifests, out.Incomplete = append(out.Manifests, shown), out.Incomplete || m.Failed
	}
	return review.PrintDrift(out, o)
}
