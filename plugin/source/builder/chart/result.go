package chart

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Result is the outcome of a render.
type Result struct {
	CRDs      []object.Object // from crds/ of the chart and its enabled sub-charts
	OmitsCRDs bool            // whether Request.SkipCRDs has left out any
	Objects   []object.Object // all rendered objects except hooks
	Hooks     []helm.Hook
	Warnings  []object.Warning
	Lookups   []Lookup // the lookups of the templates in order, without duplicates
	// Values are the merged values of the chart and its sub-charts, as templates saw
	// them.
	Values map[string]any
	// Notes is the output of the chart's own NOTES.txt. It may contain secrets.
	Notes string
	// Generators are the functions with random or time-dependent results that the templates called.
	Generators []string
	// RandomTexts are the results of the calls that make random text, in their order.
	RandomTexts []string
}
