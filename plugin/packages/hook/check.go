package hook

import (
	"context"
	"encoding/json"
	"errors"
	"path/filepath"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/output"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/process"
)

// CheckSettings asks a program of the package whether settings are valid.
//
// Settings are valid if the program prints nothing and exits with code 0. Otherwise the program
// prints its verdict to standard error. CheckSettings reads that verdict whatever the exit code
// is, since a program also exits with code 1 for valid settings with warnings. CheckSettings
// returns an error if the program fails without a verdict. A recovered panic is a warning, see FailsOnPanic.
func (r *Runner) CheckSettings(
	ctx context.Context, c Check, settings map[string]any,
) (validation output.Validation, err error) {
	const doing = "hook check"
	limits := r.Limits.orDefault()
	f, err := newFiles(r.TempDir, limits.File)
	if err != nil {
		return validation, &Error{Hook: c.File, Doing: doing, Err: err}
	}
	defer f.removeOnReturn(&err)
	if err := f.createJSON(checkFile, settings); err != nil {
		return validation, &Error{Hook: c.File, Doing: doing, Err: err}
	}
	ran, err := process.Run(ctx, process.Command{
		Path:      c.Path,
		Args:      []string{"hook", "check"},
		Dir:       filepath.Dir(c.Path),
		Env:       mergeEnvironments(r.Env, identityEnv(r.Instance, r.LogLevel), f.env(checkFile)),
		TimeLimit: limits.Load,
		Grace:     limits.Grace,
		MaxOutput: limits.Output,
		Memory:    limits.Memory,
		Owner:     r.Instance.Namespace,
	})
	var exit *process.ExitError
	if err != nil && !errors.As(err, &exit) {
		return validation, &Error{Hook: c.File, Doing: doing, Err: err, Stderr: lastLines(ran)}
	}
	if found, ok := output.ParseValidation(ran.Stderr.Bytes()); ok {
		return found, nil
	}
	if err != nil {
		return validation, &Error{Hook: c.File, Doing: doing, Err: err, Stderr: lastLines(ran)}
	}
	panicErr := findPanic(ran, r.Masker, []map[string]any{mask.AsSecret([]any{settings})})
	if panicErr == nil {
		return output.Validation{Valid: true}, nil
	}
	if r.FailsOnPanic {
		return validation, &Error{Hook: c.File, Doing: doing, Err: panicErr}
	}
	return output.Validation{Valid: true, Warnings: []string{"not checked: " + panicErr.Error()}}, nil
}

// sdkMessage returns the message that the SDK writes as JSON in the last line of standard
// error. It returns "" if the line has no message.
func sdkMessage(lastLine string) string {
	var line struct {
		Message string `json:"message"`
	}
	if err := json.Unmarshal([]byte(lastLine), &line); err != nil {
		return ""
	}
	return line.Message
}
