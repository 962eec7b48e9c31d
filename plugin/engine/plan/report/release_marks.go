package report

import (
	"regexp"
	"slices"
)

var (
	checksumKey   = regexp.MustCompile(`(?i)checksum|(config|secret).*(hash|sha)`)
	checksumValue = regexp.MustCompile(`^[0-9a-f]{32,128}$`)
)

// ListVersionLabels returns the labels that change on nearly every object of a new release.
func ListVersionLabels() []string {
	return []string{"app.kubernetes.io/version", "helm.sh/chart", "chart", "version"}
}

// IsChecksum reports whether a change replaces one checksum in an annotation with another.
func (c Change) IsChecksum() bool {
	before, after, _ := c.Texts()
	n := len(c.Path)
	return n > 1 && c.Path[n-2].Name == "annotations" && checksumKey.MatchString(c.Path[n-1].Name) &&
		checksumValue.MatchString(before) && checksumValue.MatchString(after)
}

// IsVersionLabel reports whether a change replaces the version in a label of an object or of its Pods.
// Selectors and the templates of PVCs don't count, since they are immutable.
func (c Change) IsVersionLabel() bool {
	_, _, isText := c.Texts()
	n := len(c.Path)
	if !isText || n < 3 || slices.ContainsFunc(c.Path, func(s Step) bool { return s.IsItem }) {
		return false
	}
	isMetadata := c.Path[n-3].Name == "metadata" || c.Path[n-3].Name == "podMetadata"
	return isMetadata && c.Path[n-2].Name == "labels" && slices.Contains(ListVersionLabels(), c.Path[n-1].Name)
}
