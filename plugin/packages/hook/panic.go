package hook

import (
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/hook/process"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report/hooklog"
)

// findPanic returns the masked panic in the output of a program, or nil.
func findPanic(ran process.Result, masker mask.Masker, secrets []map[string]any) *hooklog.PanicError {
	for _, captured := range []process.Captured{ran.Stdout, ran.Stderr} {
		for line := range strings.Lines(string(captured.Bytes())) {
			if found := hooklog.ParsePanic(line); found != nil {
				return &hooklog.PanicError{
					Value: masker.Scrub(found.Value, secrets...),
					Stack: masker.Scrub(found.Stack, secrets...),
				}
			}
		}
	}
	return nil
}
