package packages

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// RecordedRuns prints the recorded runs of hooks as a table.
func RecordedRuns(all *report.RecordedRuns, o printers.Options) error {
	p := newPrinter(o)
	t := &printers.Table{Header: []string{"RUN", "STARTED", "HOOK", "BINDING", "VERSION", "TOOK", "RESULT"}}
	for _, r := range all.Items {
		result := printers.Cell{Text: wording.Count(len(r.Result.Values), "changed value") + ", " + wording.Count(len(r.Result.Operations), "operation")}
		if r.Result.Error != "" {
			result = printers.Cell{Text: headline(r.Result.Error), Color: p.Paint.Bad}
		}
		t.Add(printers.Cell{Text: strconv.Itoa(r.Number)}, printers.Cell{Text: r.Began.Format(time.RFC3339)}, printers.Cell{Text: r.Hook},
			printers.Cell{Text: r.Binding}, printers.Cell{Text: r.Version}, printers.Cell{Text: r.Took}, result)
	}
	p.below("", t)
	if len(t.Rows) == 0 {
		p.Line("No hook runs.")
	}
	return p.Flush()
}

// Replay prints how the result of a replay differs from the recorded result.
func Replay(r *report.Replay, o printers.Options) error {
	p := newPrinter(o)
	run := r.Recorded
	p.Line(printers.Paint(p.Paint.Header, printers.CleanCell(fmt.Sprintf("Run %d: %s (%s), recorded at %s",
		run.Number, run.Hook, run.Binding, run.Began.Format(time.RFC3339)))))
	if len(r.StandIns) > 0 {
		p.Note(printers.CleanCell("placeholders replace these secrets: " + strings.Join(r.StandIns, ", ")))
	}
	if len(r.Given) > 0 {
		p.Note(printers.CleanCell("from --values: " + strings.Join(r.Given, ", ")))
	}
	recorded, err := object.DecodeJSON([]byte(report.ValueText(run.Result)))
	if err != nil {
		return err
	}
	replayed, err := object.DecodeJSON([]byte(report.ValueText(r.Replayed)))
	if err != nil {
		return err
	}
	if object.Equal(recorded, replayed) {
		err = p.yamlPart("The result is the same as recorded", replayed)
	} else {
		err = p.bodies("@@ - recorded, + replayed @@", recorded, replayed)
	}
	flushErr := p.Flush()
	if err != nil {
		return err
	}
	return flushErr
}

// PrintValues prints the values of an application with their origins.
func PrintValues(all *report.Values, o printers.Options) error {
	p := newPrinter(o)
	t := &printers.Table{Header: []string{"PATH", "FROM", "VALUE"}}
	for _, v := range all.Items {
		t.Add(printers.Cell{Text: v.Path}, printers.Cell{Text: v.From}, printers.Cell{Text: report.ValueText(v.Value)})
	}
	p.below("", t)
	if len(t.Rows) == 0 {
		p.Line("No values.")
	}
	return p.Flush()
}
