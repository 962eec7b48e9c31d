package schema

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"

// Secrets returns the secrets in settings or values. A value is secret if either schema of the
// package marks it as secret.
func (s Set) Secrets(values map[string]any) []any {
	var all []any
	for _, one := range []*Schema{s.Settings, s.Values} {
		if one != nil && values != nil {
			all = append(all, one.Secrets(values)...)
		}
	}
	return all
}

// Mask returns a copy of settings or values with all secrets masked. A value is secret if
// either schema of the package marks it as secret, or if it has a secret name.
func (s Set) Mask(values map[string]any) map[string]any {
	for _, one := range []*Schema{s.Settings, s.Values} {
		if one != nil && values != nil {
			values = one.Mask(values)
		}
	}
	return mask.HideNamed(values)
}
