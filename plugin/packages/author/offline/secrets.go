package offline

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// Secrets lists the secret content of the current objects and of recorded snapshots, as bodies
// for mask.Scrub.
func (c *Cluster) Secrets(masker mask.Masker) []map[string]any {
	var bodies []map[string]any
	for _, body := range c.Objects() {
		if masker.HasRuleFor(body) {
			bodies = append(bodies, body)
		}
	}
	for id, bindings := range c.recorded {
		for name, taken := range bindings {
			k, err := c.binding(id, name)
			ofSecrets := err != nil || mask.IsSecretKind(k.Kind)
			for _, e := range taken {
				if e.Object != nil && masker.HasRuleFor(e.Object) {
					bodies = append(bodies, e.Object)
				}
				if ofSecrets && e.Filtered {
					bodies = append(bodies, mask.AsSecret(e.Result))
				}
			}
		}
	}
	return bodies
}
