package debug

import (
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/live"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// Guard masks answers on the receiving side. It masks secrets that the server should have
// masked, and keeps values that are already masked. Without Hide, it recognizes only
// credentials and the data of Secrets.
type Guard struct {
	// Show turns off masking.
	Show bool
	// Hide names further secrets that the caller knows.
	Hide Hide
	// Strict also masks filter results of hooks if the answer doesn't name the kind of the
	// object. Use it for a server that masks nothing.
	Strict bool
}

func (g Guard) mask() masking {
	if g.Show {
		return newMask(true, Hide{})
	}
	return newMask(false, g.Hide)
}

// Instance masks the dump of an application.
func (g Guard) Instance(i report.Instance) report.Instance {
	m := g.mask()
	i = m.maskInstance(i)
	if progress, ok := i.Status.Tracking.(map[string]any); ok {
		i.Status.Tracking = m.maskBody(progress)
	}
	return i
}

// Snapshots masks the objects that hooks see. The filter result of a Secret is masked
// completely if the answer also contains the Secret.
func (g Guard) Snapshots(all report.Snapshots) report.Snapshots {
	m := g.mask()
	shown := make(report.Snapshots, len(all))
	for hook, bindings := range all {
		if bindings == nil {
			shown[hook] = nil
			continue
		}
		shown[hook] = make(map[string]report.Snapshot, len(bindings))
		for name, s := range bindings {
			shown[hook][name] = g.snapshot(m, s)
		}
	}
	return shown
}

func (g Guard) snapshot(m masking, s report.Snapshot) report.Snapshot {
	entries := make([]report.SnapshotEntry, len(s.Snapshot))
	for i, e := range s.Snapshot {
		kind, _ := e.Object["kind"].(string)
		if g.Strict && kind == "" {
			kind = "Secret"
		}
		masked := m.maskSnapshot(live.State{
			Kind:     kind,
			Snapshot: []live.Shown{{Object: e.Object, FilterResult: e.FilterResult}},
		})
		entries[i] = report.SnapshotEntry{
			Object:       masked.Snapshot[0].Object,
			FilterResult: masked.Snapshot[0].FilterResult,
		}
	}
	s.Snapshot = entries
	s.Error = m.maskText(s.Error)
	s.SnapshotDetails = m.maskSnapshotDetails(s.SnapshotDetails)
	return s
}

// source starts the comment that names the template of a document.
const source = "# Source: "

// Render masks a stream of YAML documents. It keeps only the objects and the comments that
// name their templates. It returns an error if a document can't be parsed.
func (g Guard) Render(stream string) (string, error) {
	m := g.mask()
	var b strings.Builder
	for i, document := range splitDocuments(stream) {
		set, err := yamlio.Load(strings.NewReader(document), fmt.Sprintf("document %d", i+1))
		if err != nil {
			return "", fmt.Errorf("the controller's response is hidden because its objects can't be parsed: %w", err)
		}
		for _, o := range set.Objects {
			text, err := yamlio.Encode(mask.PreventApply(o.Body, m.masker.WithoutRandomTexts().Object(o.Body)))
			if err != nil {
				return "", fmt.Errorf("print %s: %w", o.Ref(), err)
			}
			b.WriteString("---\n" + findSourceComment(document))
			b.Write(text)
		}
	}
	return b.String(), nil
}

// splitDocuments splits a stream at its "---" lines.
func splitDocuments(stream string) []string {
	var all []string
	var b strings.Builder
	for line := range strings.Lines(stream) {
		if strings.TrimRight(line, " \t\r\n") == "---" {
			all = append(all, b.String())
			b.Reset()
			continue
		}
		b.WriteString(line)
	}
	return append(all, b.String())
}

func findSourceComment(document string) string {
	for line := range strings.Lines(document) {
		if strings.HasPrefix(line, source) {
			return strings.TrimRight(line, "\r\n") + "\n"
		}
		if !strings.HasPrefix(line, "#") && strings.TrimSpace(line) != "" {
			break
		}
	}
	return ""
}
