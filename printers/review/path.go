package review

import (
	"regexp"
	"strconv"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

var plainKey = regexp.MustCompile(`^[A-Za-z_][A-Za-z0-9_-]*$`)

// formatPath returns an escaped path such as containers[web].image or data["nginx.conf"].
func formatPath(p report.Path) string {
	var b strings.Builder
	for _, s := range p {
		switch {
		case s.IsItem:
			b.WriteString("[" + printers.CleanCell(s.Name) + "]")
		case plainKey.MatchString(s.Name):
			b.WriteString("." + s.Name)
		default:
			b.WriteString("[" + strconv.Quote(s.Name) + "]")
		}
	}
	return strings.TrimPrefix(b.String(), ".")
}

// shortenPath leaves out the parts of a path that all objects of a kind have.
func shortenPath(p report.Path, kind string) string {
	text := formatPath(p)
	if kind == definitionKind {
		text = strings.NewReplacer("spec.versions[", "versions[", ".schema.openAPIV3Schema.properties.", ".", ".properties.", ".").Replace(text)
	}
	for _, prefix := range [][2]string{
		{"metadata.labels", "labels"},
		{"metadata.annotations", "annotations"},
		{"spec.template.spec.", ""},
		{"spec.jobTemplate.spec.template.spec.", ""},
		{"spec.template.metadata.", "template."},
	} {
		if rest, ok := strings.CutPrefix(text, prefix[0]); ok {
			return prefix[1] + rest
		}
	}
	return text
}
