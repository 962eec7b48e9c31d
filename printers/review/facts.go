package review

import (
	"regexp"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// digest would take the room of the name and the tag of an image.
var digest = regexp.MustCompile(`@sha256:[0-9a-f]{64}`)

// describeNew describes a new object in a few words.
func describeNew(r report.Object) string {
	var facts []string
	for _, f := range r.MainFacts() {
		if f.Values == nil {
			facts = append(facts, wording.Count(f.Count, f.Label))
			continue
		}
		var texts []string
		seen := map[string]bool{}
		for _, v := range f.Values {
			text := flow(v)
			if !seen[text] {
				seen[text] = true
				texts = append(texts, text)
			}
		}
		facts = append(facts, strings.TrimPrefix(f.Label+" ", " ")+strings.Join(texts, ", "))
	}
	return limitLength(digest.ReplaceAllString(strings.Join(facts, ", "), "@…"))
}

// describeLoss says what a replacement deletes.
func describeLoss(r report.Object) string {
	switch r.LossByReplacement() {
	case report.LossOfContents:
		return "the object and everything in it are deleted first"
	case report.LossOfData:
		return "the object is deleted first, and its data may be lost"
	case report.LossOfPods:
		return "the object and its Pods are deleted first"
	default:
		return "the object is deleted first"
	}
}
