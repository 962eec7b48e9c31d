package binding

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// open parses the output of a hook. It returns an error for output without a document.
func (p *parser) open(data []byte) (*yamlio.Node, error) {
	root := p.Document(data)
	switch {
	case p.Findings() > 0:
		p.FoundAt(0, "", "the output isn't a valid configuration: %v", p.Faults[0])
	case root == nil:
		p.FoundAt(0, "", "wanted a configuration on standard output, found no output")
	default:
		return root, nil
	}
	return nil, yamlio.NewError(p.Faults[len(p.Faults)-1:])
}

// fail records a mistake at a path of the configuration.
func (p *parser) fail(at, format string, args ...any) { p.FoundAt(0, at, format, args...) }

func (p *parser) warn(at, format string, args ...any) {
	p.warnings = append(p.warnings, p.locate(yamlio.Finding{Key: at, Text: fmt.Sprintf(format, args...)}))
}

// moveFindings moves the findings of the current hook to the findings of the whole document.
func (p *parser) moveFindings() {
	for _, f := range p.Faults {
		p.findings = append(p.findings, p.locate(f))
	}
	p.Faults = nil
}

// locate names the hook of a batch binary and the binding instead of a file. It drops the line,
// because the configuration is the output of a program.
func (p *parser) locate(f yamlio.Finding) yamlio.Finding {
	var place []string
	if p.hookName != "" {
		place = append(place, fmt.Sprintf("hook %q", p.hookName))
	}
	for at, name := range p.names {
		if name != "" && (f.Key == at || strings.HasPrefix(f.Key, at+".")) {
			place = append(place, fmt.Sprintf("binding %q", name))
		}
	}
	return yamlio.Finding{File: strings.Join(place, ": "), Key: f.Key, Text: f.Text}
}

func (p *parser) err() error {
	if len(p.findings) == 0 {
		return nil
	}
	return &yamlio.Error{Findings: p.findings}
}

func sortedSet(names []string) []string {
	slices.Sort(names)
	return slices.Compact(names)
}
