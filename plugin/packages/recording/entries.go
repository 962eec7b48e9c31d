package recording

import "maps"

// entryRewriter returns the replacement for an entry of a binding. count is the length of its snapshot. An event counts
// as a snapshot with one entry.
type entryRewriter func(binding string, entry map[string]any, position, count int) map[string]any

// rewriteEntries returns a copy of a recorded binding context with other entries.
func rewriteEntries(context map[string]any, rewrite entryRewriter) map[string]any {
	name, _ := context["binding"].(string)
	out := maps.Clone(context)
	if context["watchEvent"] != nil { // the context has the fields of one entry
		out = rewrite(name, context, 0, 1)
	}
	if entries, ok := context["objects"]; ok {
		out["objects"] = rewriteSnapshot(name, entries, rewrite)
	}
	if snapshots, ok := context["snapshots"]; ok {
		rewritten := map[string]any{}
		for name, entries := range asMap(snapshots) {
			rewritten[name] = rewriteSnapshot(name, entries, rewrite)
		}
		out["snapshots"] = rewritten
	}
	return out
}

func rewriteSnapshot(name string, snapshot any, rewrite entryRewriter) []any {
	entries, _ := snapshot.([]any)
	out := make([]any, len(entries))
	for i, entry := range entries {
		out[i] = rewrite(name, asMap(entry), i, len(entries))
	}
	return out
}
