package builder

import (
	"context"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// HelmUpgrade renders a chart as helm upgrade --install does.
type HelmUpgrade struct {
	// Revision is 1 for an installation, which needs no other field.
	Revision int
	Earlier  chart.EarlierValues
	// ReusesValues is Helm's --reuse-values.
	ReusesValues bool
	// IsOfHelm3 is set if Helm 3 has written the last revision.
	IsOfHelm3 bool
}

// adapt returns the request for Helm's rendering of a chart. u may be nil.
func (u *HelmUpgrade) adapt(c *chart.Chart, r chart.Request) (chart.Request, error) {
	if u == nil {
		return r, nil
	}
	r.Capabilities.IsLiteral = true
	if u.Revision > 1 {
		r.SkipCRDs = true
		return u.Earlier.AddTo(r, u.ReusesValues)
	}
	if r.SkipCRDs {
		return r, nil
	}
	own, err := c.ListOwnAPIs(r)
	r.Capabilities.More = slices.Concat(r.Capabilities.More, own)
	return r, err
}

// findDecisiveNull returns Release.DecisiveNull. u may be nil.
func (u *HelmUpgrade) findDecisiveNull(ctx context.Context, renderings *chart.Renderings, release chart.Release) (string, error) {
	if u == nil || !u.IsOfHelm3 {
		return "", nil
	}
	if u.ReusesValues { // the request has these defaults without their nulls
		return renderings.FindDecisiveNull(ctx, release, u.Earlier.Defaults)
	}
	return renderings.FindDecisiveNull(ctx, release, nil)
}
