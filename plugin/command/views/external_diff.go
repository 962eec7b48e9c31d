package views

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// externalDiff runs the program in KUBECTL_EXTERNAL_DIFF on two directories with one
// file for each object, as kubectl diff does. The files are masked, only the user can
// read them, and they are removed afterwards.
func externalDiff(ctx context.Context, env *cli.Env, tool string, r *report.Plan) error {
	dir, err := os.MkdirTemp("", "kubectl-tazuna-diff-")
	if err != nil {
		return fmt.Errorf("external diff: %w", err)
	}
	defer os.RemoveAll(dir) //nolint:errcheck // nothing more can be done about it
	live := filepath.Join(dir, "LIVE")
	merged := filepath.Join(dir, "MERGED")
	for _, sub := range []string{live, merged} {
		if err := os.Mkdir(sub, 0o700); err != nil {
			return fmt.Errorf("external diff: %w", err)
		}
	}
	for _, o := range r.WithHooks() {
		if o.Op == plan.OpNone {
			continue
		}
		if err := errors.Join(writeSide(live, o, o.Before), writeSide(merged, o, o.After)); err != nil {
			return fmt.Errorf("external diff: %w", err)
		}
	}
	return runExternal(ctx, env, tool, live, merged)
}

// runExternal splits the arguments at spaces, and puts them after the directories, as kubectl does.
// It drops arguments with characters other than letters, digits, - and =. Exit code 1 of the
// program means that there are differences.
func runExternal(ctx context.Context, env *cli.Env, tool, live, merged string) error {
	words := strings.Fields(tool)
	args := words[:1]
	allowed := regexp.MustCompile(`^[a-zA-Z0-9-=]+$`)
	for _, w := range words[1:] {
		if allowed.MatchString(w) {
			args = append(args, w)
		}
	}
	cmd := exec.CommandContext(ctx, args[0], append([]string{live, merged}, args[1:]...)...)
	cmd.Stdout = env.Out
	cmd.Stderr = env.ErrOut
	err := cmd.Run()
	var exited *exec.ExitError
	if errors.As(err, &exited) && exited.ExitCode() == 1 {
		return nil
	}
	if err != nil {
		return fmt.Errorf("external diff %q: %w", args[0], err)
	}
	return nil
}

// writeSide writes one object. If body is nil, it writes no file.
func writeSide(dir string, o report.Object, body map[string]any) error {
	if body == nil {
		return nil
	}
	text, err := yamlio.Encode(body)
	if err != nil {
		return err
	}
	name := strings.Join([]string{strings.ReplaceAll(o.APIVersion, "/", "."), o.Kind, o.Namespace, o.Name}, ".")
	return os.WriteFile(filepath.Join(dir, fileName(name)), text, 0o600)
}

// fileName replaces characters that aren't valid on every system. For example, names of
// RBAC objects may contain colons.
func fileName(name string) string {
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune(`/\:*?"<>|`, r) {
			return '_'
		}
		return r
	}, name)
}
