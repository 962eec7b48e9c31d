package chart

import (
	"bytes"
	"regexp"

	helmchart "helm.sh/helm/v4/pkg/chart/v2"
	"helm.sh/helm/v4/pkg/chart/v2/loader"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// ReadValues reads a values file as Helm does: it merges the documents of a stream,
// later documents win, and numbers are float64. Unlike with Helm, keys such as y and off
// stay text.
func ReadValues(data []byte, file string) (map[string]any, error) {
	return readValues(data, file, func(i int64) any { return float64(i) })
}

// ReadInline reads values that are written in another file, such as a manifest. Unlike
// ReadValues, it keeps all digits of an integer.
func ReadInline(data []byte, where string) (map[string]any, error) {
	return readValues(data, where, exactInteger)
}

func readValues(data []byte, file string, integer func(int64) any) (map[string]any, error) {
	r := &yamlio.Reader{File: file, Dialect: yamlio.Values}
	values := map[string]any{}
	for _, d := range r.Documents(data) {
		values = loader.MergeMaps(values, r.Map(d.Root, ""))
	}
	if err := r.Err(); err != nil {
		return nil, err
	}
	return convertMap(values, integer), nil
}

// boolKeys finds text that may have a key that Helm reads as a boolean, or an alias of one.
var boolKeys = regexp.MustCompile(`(\b(?i:y|n|yes|no|on|off)|\*\S+)\s*:`)

// mayHaveBoolKeys only matches the word before each colon, because most of a values file is comments.
func mayHaveBoolKeys(text []byte) bool {
	for part := range bytes.SplitAfterSeq(text, []byte(":")) {
		start := bytes.LastIndexAny(bytes.TrimRight(part, ": \t\r\n"), " \t\r\n") + 1
		if boolKeys.Match(part[start:]) {
			return true
		}
	}
	return false
}

// keepKeys reads the values of a chart and its sub-charts again if Helm's loader has
// read keys in them as booleans.
func keepKeys(c *helmchart.Chart) error {
	for _, f := range c.Raw {
		if f.Name != "values.yaml" || !mayHaveBoolKeys(f.Data) {
			continue
		}
		values, err := ReadValues(f.Data, c.ChartFullPath()+"/values.yaml")
		if err != nil {
			return err
		}
		c.Values = values
	}
	for _, child := range c.Dependencies() {
		if err := keepKeys(child); err != nil {
			return err
		}
	}
	return nil
}
