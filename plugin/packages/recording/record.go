package recording

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle/schema"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/process"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// Limits of one record, in bytes.
const (
	maxInputBytes  = 1 << 20
	maxOutputBytes = 16 << 10
)

// Run is a finished run of a hook. It contains secrets.
type Run struct {
	Request hook.Request
	Result  hook.Result
	Err     error
	Schemas schema.Set
}

// Record returns the run without its secrets.
func (r Run) Record() report.RecordedRun {
	m := newMasker(r.Result)
	hideValues := r.newValuesMasker(m)
	result := report.RunResult{
		ExitCode: exitCode(r.Err),
		Stdout:   r.tail(r.Result.Stdout),
		Stderr:   r.tail(r.Result.Stderr),
	}
	var failed *hook.Error
	if errors.As(r.Err, &failed) {
		result.Error = m.Scrub(failed.Err.Error())
	} else if r.Err != nil {
		result.Error = m.Scrub(r.Err.Error())
	}
	if r.Result.Panic != nil {
		result.Panic = r.Result.Panic.Error()
	}
	for _, change := range r.listValueChanges(hideValues) {
		result.Values = append(result.Values, change.String())
	}
	for _, o := range r.Result.Operations {
		result.Operations = append(result.Operations, mask.ScrubValue(m, r.describeOperation(o)))
	}
	return report.RecordedRun{
		Hook:    r.Request.Hook.ID,
		Binding: hook.Doing(r.Request.Triggers),
		Took:    r.Result.Took.Round(time.Millisecond).String(),
		Input:   r.input(m, hideValues, maxInputBytes),
		Result:  result,
	}
}

func (r Run) listValueChanges(hide func(map[string]any) map[string]any) []report.ValueChange {
	after, err := r.Result.Patch.Apply(r.Request.Values)
	if err != nil || r.Result.Patch.Empty() { // r.Err has the error
		return nil
	}
	return report.ValueChanges(r.Request.Values, after, hide)
}

// newMasker returns the masker of the application, with the Secrets that a run has read and written.
func newMasker(result hook.Result) mask.Masker { return result.Masker.With(result.Secrets...) }

func (r Run) newValuesMasker(m mask.Masker) func(map[string]any) map[string]any {
	return func(values map[string]any) map[string]any { return mask.ScrubValue(m, r.Schemas.Mask(values)) }
}

func (r Run) input(m mask.Masker, hideValues func(map[string]any) map[string]any, maxBytes int) *report.RunInput {
	s := &standIns{}
	in := &report.RunInput{}
	in.Contexts = r.Result.Contexts(maxBytes, func(binding string, fields map[string]any, ofSecret bool) map[string]any {
		masked := map[string]any{}
		if body, ok := fields["object"].(map[string]any); ok {
			masked["object"] = r.Result.Masker.WithoutRandomTexts().Object(body) // a replay needs them
		}
		result, ok := fields["filterResult"]
		if ok && ofSecret {
			masked["filterResult"] = mask.Scalars(result)
		} else if ok {
			masked["filterResult"] = result
		}
		out, _ := s.replace(fields, mask.ScrubValue(m, masked), formatEntryPath(binding), ofSecret).(map[string]any)
		return out
	})
	if in.Contexts == nil {
		return nil
	}
	in.Settings, _ = s.replace(r.Request.Settings, hideValues(r.Request.Settings), "settings", false).(map[string]any)
	in.Values, _ = s.replace(r.Request.Values, hideValues(r.Request.Values), "values", false).(map[string]any)
	slices.Sort(s.paths)
	in.StandIns = slices.Compact(s.paths)
	return in
}

// describeOperation leaves out a patch of a Secret.
func (r Run) describeOperation(o output.Operation) map[string]any {
	fields := map[string]any{"operation": string(o.Verb) + " " + o.Ref().String()}
	switch {
	case o.Object != nil:
		fields["object"] = r.Result.Masker.Object(o.Object)
	case mask.IsSecretKind(o.Kind):
	case o.MergePatch != nil:
		fields["mergePatch"] = o.MergePatch
	case o.JSONPatch != nil:
		fields["jsonPatch"] = report.ValueText(o.JSONPatch)
	case o.JQ != nil:
		fields["jqFilter"] = o.JQ.String()
	}
	return fields
}

func exitCode(err error) int {
	var exit *process.ExitError
	var stopped *process.StoppedError
	var start *process.StartError
	switch {
	case errors.As(err, &exit):
		return exit.Code
	case errors.As(err, &stopped), errors.As(err, &start):
		return -1
	}
	return 0
}

// tail returns the last lines of masked output, without the directories of the run and of the package.
func (r Run) tail(text string) []string {
	text = strings.TrimRight(text, "\n")
	if text == "" {
		return nil
	}
	text = strings.ReplaceAll(text, r.Result.Dir+"/", "")
	h := r.Request.Hook
	text = strings.ReplaceAll(text, strings.TrimSuffix(h.Path, h.File)+"hooks/", "hooks/")
	if len(text) > maxOutputBytes {
		text = "(earlier output is omitted)\n" + strings.ToValidUTF8(text[len(text)-maxOutputBytes:], "")
	}
	return strings.Split(text, "\n")
}
