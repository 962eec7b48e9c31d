package releases

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
	revisions "github.com/kubectl-tazuna/kubectl-tazuna/plugin/state/history"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/slice"
)

// maxStoredHookBytes limits the content of hooks in one revision, since ten of them share a Secret.
const maxStoredHookBytes = 64 << 10

// DescribeHooks returns the hooks that a manifest runs around a plan, for its revision.
func (s Set) DescribeHooks(current *plan.Plan, manifest string) (hooks []revisions.Hook) {
	room := maxStoredHookBytes
	for _, run := range s.ListHookRuns(current) {
		if run.Manifest != manifest {
			continue
		}
		hook := revisions.Hook{Ref: run.Ref}
		if kind := run.Ref.GroupKind(); !run.IsLost && (kind == kinds.ConfigMap || kind == kinds.Secret) {
			hook = s.describeLasting(run)
		}
		if text, err := object.EncodeJSON(hook.Body); err != nil || len(text) > room {
			hook = revisions.Hook{Ref: hook.Ref, ContentHash: hook.ContentHash}
		} else {
			room -= len(text)
		}
		hooks = append(slice.Reject(hooks, func(earlier revisions.Hook) bool { return earlier.Ref == hook.Ref }), hook)
	}
	return hooks
}

// describeLasting omits a content whose secret values can't be hashed.
func (s Set) describeLasting(run plan.HookRun) revisions.Hook {
	keyed, err := s.Hasher.Keyed(run.Object.Body)
	hidden := s.Hasher.Hidden(run.Object.Body)
	if err != nil || !state.IsStorable(keyed, hidden) {
		return revisions.Hook{Ref: run.Ref, ContentHash: revisions.UnknownContent}
	}
	values, _ := object.EncodeJSON([]any{keyed["data"], keyed["stringData"], keyed["binaryData"]}) // labels change with each chart
	return revisions.Hook{Ref: run.Ref, ContentHash: s.hash(values), Body: keyed, Hidden: hidden, Outlines: s.Hasher.Outlines(run.Object.Body)}
}
