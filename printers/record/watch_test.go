package record

import (
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers/progress"
)

func TestCursorReachesEveryProblem(t *testing.T) {
	m := facts.ManifestStatus{Manifest: "shop", Objects: []facts.ObjectStatus{newWorkload("fine", statusReady)}}
	for i := range 30 {
		o := newWorkload(fmt.Sprint("w", i), statusReady)
		o.Warnings = []facts.Warning{{Message: "restarted"}}
		o.Inspection = []string{fmt.Sprint("log of ", i, "\x1b[2J")}
		m.Objects = append(m.Objects, o)
	}
	options := printers.Options{Columns: 80, Terminal: true}
	w := &Watch{}
	for i := range 30 {
		w.Show(newOverview(m))
		assert.Contains(t, strings.Join(w.Lines(options, 12, true), "\n"), fmt.Sprintf("> Deployment shop/w%d ", i))
		details := w.Press(progress.KeyEnter, options)
		assert.Contains(t, details, fmt.Sprint("log of ", i))
		assert.NotContains(t, details, "\x1b")
		assert.Empty(t, w.Press(progress.KeyDown, options))
	}
}
