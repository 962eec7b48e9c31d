package chart

import (
	"encoding/json"
	"fmt"

	"helm.sh/helm/v4/pkg/chart/common/util"
	helmchart "helm.sh/helm/v4/pkg/chart/v2"
)

// EarlierValues are the values in a revision of Helm: those that the user has given, and those of its chart.
type EarlierValues struct{ Given, Defaults map[string]any }

// AddTo returns a request with the values that helm upgrade would use. Helm keeps the given values if it gets no
// new ones. With reuses, it merges both, and the earlier chart's defaults replace those of the new chart.
func (e EarlierValues) AddTo(r Request, reuses bool) (Request, error) {
	text, err := json.Marshal(e)
	if err != nil {
		return r, err
	}
	var stored EarlierValues // Helm reads all numbers of a revision as floats
	if err := json.Unmarshal(text, &stored); err != nil {
		return r, err
	}
	if !reuses {
		if len(r.Values) == 0 {
			r.Values = stored.Given
		}
		return r, nil
	}
	r.Defaults, err = util.CoalesceValues(&helmchart.Chart{Metadata: &helmchart.Metadata{}, Values: stored.Defaults}, stored.Given)
	if err != nil {
		return r, fmt.Errorf("merge the values of the release: %w", err)
	}
	r.Values = util.CoalesceTables(MergeValues(map[string]any{}, r.Values), stored.Given)
	return r, nil
}
