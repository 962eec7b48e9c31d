package record

import (
	"cmp"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// Preview is an environment that a pattern declares, with the time of its first apply.
type Preview struct {
	Environment string    `json:"environment"`
	Created     time.Time `json:"created"`
}

func (p *printer) printPreviews(all []Preview) {
	if len(all) == 0 {
		return
	}
	t := &printers.Table{Header: []string{"PREVIEW", "AGE"}}
	for _, preview := range all {
		t.Add(listCell(preview.Environment), listCell(duration.HumanDuration(max(p.Options.Now.Sub(preview.Created), 0))))
	}
	p.Part()
	p.Table(t)
}

// PrintWide prints a row for each record, with its place and its charts.
func (s *Status) PrintWide(o printers.Options) error {
	p := newPrinter(o)
	t := &printers.Table{Header: []string{"MANIFEST", "ENVIRONMENT", "NAMESPACES", "CHART", "VERSION", "READY", "REVISION", "APPLIED", "COMMIT"}}
	if o.IsOfHelm {
		copy(t.Header, []string{"RELEASE", "STORED IN"})
	}
	for _, m := range s.Manifests {
		var charts, versions []string
		for _, r := range m.Record.Renderings {
			charts = append(charts, cmp.Or(r.Chart, "unknown"))
			versions = append(versions, cmp.Or(r.Version, "unknown"))
		}
		var c counts
		c.add(m.Objects)
		t.Add(append([]printers.Cell{
			listCell(m.Manifest), listCell(m.Record.Qualifier), listCell(m.Record.Namespaces()...), listCell(charts...), listCell(versions...), p.readyCell(m, c),
		}, p.runCells(m)...)...)
	}
	if len(t.Rows) > 0 {
		p.Table(t)
	}
	p.Objects(p.listNotes(s.Manifests))
	return p.Flush()
}

func listCell(texts ...string) printers.Cell {
	return printers.Cell{Text: strings.Join(texts, ",")}
}
