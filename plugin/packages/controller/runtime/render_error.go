package runtime

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/release"
)

// RenderError returns the unmasked error if the last apply has failed to render, and if ShowsSecrets is set.
// Otherwise it returns "".
func (r *Runtime) RenderError(name string) (text string) {
	r.set(func() {
		if a, ok := r.apps[name]; ok {
			text = a.renderError
		}
	})
	return text
}

// keepRenderError repeats a failed rendering without masking. The first error goes to the status and the
// log, so it must not carry the secrets.
func (r *Runtime) keepRenderError(ctx context.Context, a *app, v view, mode release.Mode) {
	if !r.ShowsSecrets {
		return
	}
	request, err := r.renderRequest(ctx, v, mode)
	if err == nil {
		request.Masker.Show = true
		_, err = v.loaded.Render(ctx, request)
	}
	if err != nil {
		r.set(func() { a.renderError = err.Error() })
	}
}
