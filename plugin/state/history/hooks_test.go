package history

import (
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

func TestFindLastingHooks(t *testing.T) {
	ref := object.Ref{Kind: "ConfigMap", Namespace: "shop", Name: "settings"}
	one := Hook{Ref: ref, ContentHash: "one"}
	two := Hook{Ref: ref, ContentHash: "two"}
	maybe := func(h Hook) Hook {
		h.IsUncertain = true
		return h
	}
	apply := func(result Result, hooks ...Hook) Revision {
		return Revision{Result: result, Settings: Settings{Hooks: hooks}}
	}
	rollback := func(result Result, hooks ...Hook) Revision {
		return Revision{Result: result, RollbackTo: 1, Settings: Settings{Hooks: hooks}}
	}
	for name, c := range map[string]struct {
		later []Revision
		want  []string
	}{
		"an apply without the hook":     {[]Revision{apply(Done)}, []string{"two"}},
		"a hook that doesn't last":      {[]Revision{apply(Done, Hook{Ref: ref})}, []string{"two"}},
		"an undo by --atomic":           {[]Revision{apply(RolledBack, one)}, []string{"two"}},
		"a rollback restores it":        {[]Revision{rollback(Done, maybe(two), one)}, []string{"one"}},
		"a selection restores it":       {[]Revision{rollback(Partial, maybe(two), one)}, []string{"one"}},
		"a rollback leaves it":          {[]Revision{rollback(Done, maybe(two))}, []string{"two"}},
		"a selection leaves it":         {[]Revision{rollback(Partial, maybe(two))}, []string{"two"}},
		"it keeps its passwords":        {[]Revision{rollback(Done, maybe(two), maybe(one))}, []string{"one", "two"}},
		"a failed rollback":             {[]Revision{rollback(Failed, maybe(two), one)}, []string{"one", "two"}},
		"an interrupted rollback":       {[]Revision{rollback(Interrupted, maybe(two), one)}, []string{"one", "two"}},
		"a rollback without the list":   {[]Revision{rollback(Done)}, []string{"one", "two"}},
		"its destination was dropped":   {[]Revision{{Result: Done, RollbackTo: 99}}, []string{"", "two"}},
		"the next rollback restores it": {[]Revision{rollback(Failed), rollback(Done, maybe(two), one)}, []string{"one"}},
		"the next apply runs the hook":  {[]Revision{rollback(Failed), apply(Done, two)}, []string{"two"}},
	} {
		h := &History{Revisions: append([]Revision{apply(Done, one), apply(Done, two)}, c.later...)}
		for i := range h.Revisions {
			h.Revisions[i].Number = i + 1
		}
		var hashes []string
		for _, hook := range h.FindLastingHooks(len(h.Revisions))[ref] {
			hashes = append(hashes, hook.ContentHash)
		}
		assert.Equal(t, c.want, hashes, name)
		assert.Equal(t, LastingHooks{ref: {one}}, h.FindLastingHooks(1), name)
	}
}
