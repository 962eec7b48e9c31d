package chart

import "github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"

// ListOwnAPIs returns the APIs that crds/ of the chart and its enabled sub-charts add, in the form of
// Capabilities.APIVersions. helm install creates these CRDs before it reads the capabilities.
func (c *Chart) ListOwnAPIs(r Request) (apis []string, err error) {
	r.SkipSchema = true
	p, err := c.prepare(r)
	if err != nil {
		return nil, err
	}
	var result Result
	if err := result.readCRDs(p.chart); err != nil {
		return nil, err
	}
	for _, o := range result.CRDs {
		for _, kind := range kinds.ListServedKinds(o.Body) {
			version := kind.GroupVersion().String()
			apis = append(apis, version, version+"/"+kind.Kind)
		}
	}
	return apis, nil
}
