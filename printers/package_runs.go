package printers

import (
	"cmp"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/wording"
)

// PackageRecordedRuns prints the recorded runs of hooks as a table.
func PackageRecordedRuns(all *report.RecordedRuns, o Options) error {
	p := newPrinter(o)
	t := &table{header: []string{"RUN", "STARTED", "HOOK", "BINDING", "VERSION", "TOOK", "RESULT"}}
	for _, r := range all.Items {
		result := cell{text: wording.Count(len(r.Result.Values), "changed value") + ", " + wording.Count(len(r.Result.Operations), "operation")}
		if r.Result.Error != "" {
			result = cell{text: cleanCell(headline(r.Result.Error)), color: p.paint.bad}
		}
		t.add(cell{text: strconv.Itoa(r.Number)}, cell{text: r.Began.Format(time.RFC3339)}, cell{text: cleanCell(r.Hook)},
			cell{text: cleanCell(r.Binding)}, cell{text: cleanCell(r.Version)}, cell{text: cleanCell(r.Took)}, result)
	}
	if p.below("", t); len(t.rows) == 0 {
		p.line("No hook runs.")
	}
	return p.flush()
}

// PackageReplay prints how the result of a replay differs from the recorded result.
func PackageReplay(r *report.Replay, o Options) error {
	p, run := newPrinter(o), r.Recorded
	p.line(painted(p.paint.header, cleanCell(fmt.Sprintf("Run %d: %s (%s), recorded at %s", run.Number, run.Hook, run.Binding, run.Began.Format(time.RFC3339)))))
	if len(r.StandIns) > 0 {
		p.note(cleanCell("placeholders replace these secrets: " + strings.Join(r.StandIns, ", ")))
	}
	if len(r.Given) > 0 {
		p.note(cleanCell("from --values: " + strings.Join(r.Given, ", ")))
	}
	recorded, err := object.DecodeJSON([]byte(report.ValueText(run.Result)))
	replayed, failed := object.DecodeJSON([]byte(report.ValueText(r.Replayed)))
	if err = cmp.Or(err, failed); err != nil {
		return err
	}
	if object.Equal(recorded, replayed) {
		err = p.yamlPart("The result is the same as recorded", replayed)
	} else {
		err = p.bodies("@@ - recorded, + replayed @@", recorded, replayed)
	}
	return cmp.Or(err, p.flush())
}

// PackageValues prints the values of an application with their origins.
func PackageValues(all *report.Values, o Options) error {
	p := newPrinter(o)
	t := &table{header: []string{"PATH", "FROM", "VALUE"}}
	for _, v := range all.Items {
		t.add(cell{text: cleanCell(v.Path)}, cell{text: cleanCell(v.From)}, cell{text: cleanCell(report.ValueText(v.Value))})
	}
	if p.below("", t); len(t.rows) == 0 {
		p.line("No values.")
	}
	return p.flush()
}
