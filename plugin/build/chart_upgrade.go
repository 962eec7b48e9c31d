package build

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/chart"

// HelmUpgrade renders a chart as helm upgrade does for an installed release.
type HelmUpgrade struct {
	Revision int
	Earlier  chart.EarlierValues
	// ReusesValues is Helm's --reuse-values.
	ReusesValues bool
}

// adapt returns the request for the upgrade. u may be nil.
func (u *HelmUpgrade) adapt(r chart.Request) (chart.Request, error) {
	if u == nil {
		return r, nil
	}
	r.SkipCRDs = true
	return u.Earlier.AddTo(r, u.ReusesValues)
}
