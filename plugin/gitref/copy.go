package gitref

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// Copy is a temporary checkout of a revision. The caller must call Remove.
type Copy struct {
	// Commit is the abbreviated hash of the revision.
	Commit string
	// Dir corresponds to Root, the top directory of the work tree.
	Dir, Root string

	temp string
}

// New copies a revision of the repository that contains dir. "REF..." is the merge base of REF and HEAD.
func New(ctx context.Context, dir, ref string) (*Copy, error) {
	root, err := git(ctx, dir, nil, "rev-parse", "--show-toplevel")
	if err != nil {
		return nil, fmt.Errorf("find the git repository of %s: %w", dir, err)
	}
	c := &Copy{Root: filepath.FromSlash(root)}
	if c.Commit, err = resolve(ctx, c.Root, ref); err != nil {
		return nil, err
	}
	if c.temp, err = os.MkdirTemp("", "tazuna-ref-"); err != nil {
		return nil, err
	}
	c.Dir = filepath.Join(resolveLinks(c.temp), "files")
	if err := c.checkOut(ctx, c.Root, c.Commit, c.Dir); err != nil {
		return nil, errors.Join(err, c.Remove())
	}
	return c, nil
}

// Remove deletes the copy.
func (c *Copy) Remove() error { return os.RemoveAll(c.temp) }

// Locate returns the place of a path of the work tree in the copy, where it may be missing.
// isInside is false for a path outside of the repository.
func (c *Copy) Locate(path string) (copied string, isInside bool) {
	if wd, err := os.Getwd(); err == nil && !filepath.IsAbs(path) {
		path = filepath.Join(resolveLinks(wd), path)
	}
	// Links in the repository stay unresolved, since the revision may have other targets for them.
	for _, candidate := range []string{path, resolveLinks(path)} {
		if below, err := filepath.Rel(c.Root, candidate); err == nil && filepath.IsLocal(below) {
			return filepath.Join(c.Dir, below), true
		}
	}
	return "", false
}

// IsTracked reports whether the index has a file.
func (c *Copy) IsTracked(ctx context.Context, path string) bool {
	_, err := git(ctx, filepath.Dir(path), nil, "--literal-pathspecs", "ls-files", "--error-unmatch", "--", filepath.Base(path))
	return err == nil
}

func resolveLinks(path string) string {
	if resolved, err := filepath.EvalSymlinks(path); err == nil {
		return resolved
	}
	return path
}

// resolve returns the commit of a revision.
func resolve(ctx context.Context, root, ref string) (string, error) {
	name, wantsBase := strings.CutSuffix(ref, "...")
	if strings.Contains(name, "..") || strings.HasPrefix(name, "-") || strings.HasPrefix(name, "^") || name == "" {
		return "", fmt.Errorf("wanted one git revision such as origin/main, or origin/main... for the merge base, found %q", ref)
	}
	commit, err := git(ctx, root, nil, "rev-parse", "--verify", "--quiet", "--short", name+"^{commit}")
	if err != nil {
		return "", fmt.Errorf("git revision %s not found: check its name, or fetch it. CI systems often clone only one commit", name)
	}
	if !wantsBase {
		return commit, nil
	}
	if commit, err = git(ctx, root, nil, "merge-base", commit, "HEAD"); err != nil {
		return "", fmt.Errorf("%s and HEAD have no merge base: in a shallow clone, run git fetch --unshallow", name)
	}
	return git(ctx, root, nil, "rev-parse", "--short", commit)
}

// checkOut writes the files of a commit with an index of its own. git archive would leave out the
// files with the attribute export-ignore.
func (c *Copy) checkOut(ctx context.Context, repository, commit, into string) error {
	if err := os.MkdirAll(into, 0o700); err != nil {
		return err
	}
	var entries string
	for _, args := range [][]string{{"read-tree", commit}, {"checkout-index", "--all", "--prefix=" + filepath.ToSlash(into) + "/"}, {"ls-files", "--stage", "-z"}} {
		var err error
		if entries, err = git(ctx, repository, []string{"GIT_INDEX_FILE=" + filepath.Join(c.temp, "index")}, args...); err != nil {
			return fmt.Errorf("read commit %s of %s: %w", commit, repository, err)
		}
	}
	for entry := range strings.SplitSeq(entries, "\x00") {
		about, path, _ := strings.Cut(entry, "\t")
		about, isSubmodule := strings.CutPrefix(about, "160000 ")
		if !isSubmodule {
			continue
		}
		if _, err := os.Stat(filepath.Join(repository, path, ".git")); err != nil {
			continue // it is empty in the work tree too
		}
		pinned, _, _ := strings.Cut(about, " ")
		if err := c.checkOut(ctx, filepath.Join(repository, path), pinned, filepath.Join(into, path)); err != nil {
			return err
		}
	}
	return nil
}

// git returns the output of a command without its last line break.
func git(ctx context.Context, dir string, env []string, args ...string) (string, error) {
	options := []string{"-C", dir}
	for _, setting := range []string{"hooksPath=" + os.DevNull, "fsmonitor=", "splitIndex=false", "sparseCheckout=false"} {
		options = append(options, "-c", "core."+setting)
	}
	cmd := exec.CommandContext(ctx, "git", append(options, args...)...)
	var stderr bytes.Buffer
	cmd.Env, cmd.Stderr = append(cmd.Environ(), env...), &stderr
	out, err := cmd.Output()
	if err != nil && stderr.Len() > 0 {
		err = errors.New(strings.TrimPrefix(strings.TrimSpace(stderr.String()), "fatal: "))
	}
	return strings.TrimRight(string(out), "\r\n"), err
}
