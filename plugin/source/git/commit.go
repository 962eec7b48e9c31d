package git

import (
	"context"
	"path/filepath"
	"slices"
	"strings"
)

// FindCommit returns the commit of the repository with the first input, or with the working
// directory. The files are uncommitted if a tracked file of the repository has
// changed, or if git doesn't track an input. Other untracked files, such as a saved plan, don't count.
func FindCommit(ctx context.Context, inputs []string) (commit Commit, uncommitted bool, err error) {
	r, commit, err := findHead(ctx, inputs)
	if err != nil {
		return Commit{}, false, err
	}
	status, err := r.readLine("status", "--porcelain", "-z", "--untracked-files=normal")
	for line := range strings.SplitSeq(status, "\x00") {
		name, isUntracked := strings.CutPrefix(line, "?? ")
		if line != "" && (!isUntracked || containsInput(filepath.Join(r.root, name), inputs)) {
			return commit, true, nil
		}
	}
	return commit, err != nil, nil // without a status, the files may differ
}

func findHead(ctx context.Context, inputs []string) (*repository, Commit, error) {
	r, err := findRepository(ctx, append(slices.Clip(inputs), ".")[0])
	if err != nil {
		return nil, Commit{}, err
	}
	head, err := r.readCommit("HEAD")
	return r, head, err
}

// containsInput reports whether a path is one of the inputs, or a directory with one of them.
func containsInput(path string, inputs []string) bool {
	return slices.ContainsFunc(inputs, func(input string) bool {
		if absolute, err := filepath.Abs(input); err == nil {
			input = absolute
		}
		if resolved, err := filepath.EvalSymlinks(input); err == nil { // git resolves the root too
			input = resolved
		}
		return input == path || strings.HasPrefix(input, path+string(filepath.Separator))
	})
}
