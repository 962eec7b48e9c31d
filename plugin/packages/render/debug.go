package render

import (
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// debugLog keeps the output of debug functions until the secrets of the rendered objects are known.
type debugLog struct{ entries [][2]string }

func (l *debugLog) add(function, text string) {
	l.entries = append(l.entries, [2]string{function, text})
}

// flush passes the output to Request.Debug. result is nil if rendering has failed.
func (l *debugLog) flush(r Request, result *Result, lookups []map[string]any) {
	if len(l.entries) == 0 {
		return
	}
	secrets := append(lookups, mask.AsSecret(r.Registry.secrets(), r.Secrets, mask.FindNamed(r.Values)))
	if result != nil {
		for _, o := range result.All() {
			secrets = append(secrets, o.Body)
		}
	}
	masker := r.Masker
	masker.Show = r.ShowSecrets
	scrub := masker.Scrubber(secrets...)
	for _, entry := range l.entries {
		function := entry[0]
		text := entry[1]
		if result == nil && !r.ShowSecrets && (function == "include_debug" || function == "tpl_debug") {
			text = "<not shown, because rendering failed and the text may be a Secret: use --show-secrets>"
		}
		r.Debug(function, scrub(text))
	}
}
