package git

import (
	"context"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// Commit is a commit with its committer's time. The time may be zero.
type Commit struct {
	Hash string
	Time time.Time
}

var hashText = regexp.MustCompile(`^[0-9a-f]{7,64}$`)

// IsHash reports whether a text is the complete or shortened hash of a commit.
func IsHash(text string) bool { return hashText.MatchString(text) }

// FindOlderHead returns HEAD of the repository that FindCommit would use, if it is older than another commit. It is
// older if it is an ancestor. If the clone lacks the other commit, or the history between the two, their times decide.
func FindOlderHead(ctx context.Context, inputs []string, than Commit) (head Commit, isOlder bool, err error) {
	r, head, err := findHead(ctx, inputs)
	if err != nil {
		return head, false, err
	}
	if !IsHash(than.Hash) {
		return head, false, nil
	}
	other, err := r.readCommit(than.Hash)
	switch {
	case err != nil:
		return head, head.Time.Before(than.Time), nil //nolint:nilerr // the clone lacks it
	case other.Hash == head.Hash || r.isAncestor(other, head):
		return head, false, nil
	case r.isAncestor(head, other):
		return head, true, nil
	}
	if _, err := r.readLine("merge-base", head.Hash, other.Hash); err == nil { // they are on different branches
		return head, false, nil
	}
	isShallow, err := r.readLine("rev-parse", "--is-shallow-repository")
	return head, isShallow == "true" && head.Time.Before(other.Time), err
}

func (r *repository) isAncestor(older, newer Commit) bool {
	_, err := r.read("merge-base", "--is-ancestor", older.Hash, newer.Hash)
	return err == nil
}

func (r *repository) readCommit(name string) (Commit, error) {
	line, err := r.readLine("rev-list", "--timestamp", "--max-count=1", name+"^{commit}", "--")
	if err != nil {
		return Commit{}, err
	}
	text, hash, _ := strings.Cut(line, " ")
	seconds, err := strconv.ParseInt(text, 10, 64)
	return Commit{Hash: hash, Time: time.Unix(seconds, 0).UTC()}, err
}
