package plan

import (
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/compare"
)

// SecretLoss is a key of a Secret whose value others have written, and that the plan overwrites.
type SecretLoss struct {
	Secret *Object
	Key    string
	// Value is in base64.
	Value   any
	Authors []compare.Author
}

// ListSecretLosses includes the Secrets of hooks.
func (p *Plan) ListSecretLosses() (losses []SecretLoss) {
	for _, o := range slices.Concat(p.Objects, p.HookUpdates) {
		for _, d := range o.Differences {
			if d.LosesSecret && o.Op.Writes() {
				losses = append(losses, SecretLoss{Secret: o, Key: *d.At[1].FieldName, Value: d.Live, Authors: d.Authors})
			}
		}
	}
	return losses
}
