package targeting

import (
	"cmp"
	"testing"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/state"
)

func TestOriginOfTheNamespace(t *testing.T) {
	for name, c := range map[string]struct {
		recorded, want                 state.NamespaceOrigin
		typed, context                 string
		isFixed, isRefused, hasNewFlag bool
	}{
		"an old record in its context":     {context: "prod", want: state.FromContext},
		"an old record in another context": {context: "qa"},
		"an old record with its -n":        {typed: "prod", isFixed: true, want: state.FromFlag},
		"an old record with another -n":    {typed: "qa", isFixed: true, want: state.FromFlag, hasNewFlag: true},
		"another context after a context":  {recorded: state.FromContext, context: "qa", want: state.FromContext, isRefused: true},
		"a context without a namespace":    {recorded: state.FromContext, want: state.FromContext},
		"another context after -n":         {recorded: state.FromFlag, context: "qa", want: state.FromFlag},
		"another context with fixed files": {recorded: state.FromContext, context: "qa", isFixed: true, want: state.FromFiles},
		"-n keeps the protection":          {recorded: state.FromContext, typed: "prod", want: state.FromContext, hasNewFlag: true},
		"-n repeats an earlier context":    {recorded: state.FromFiles, typed: "prod", isFixed: true, want: state.FromFlag, hasNewFlag: true},
	} {
		h := newEnvironment("", "prod")
		h.NamespaceOrigin = c.recorded
		q := Request{Use: Build, File: &config.File{}, Namespace: c.typed, Built: &Built{FollowsNamespace: !c.isFixed}}
		q.ContextNamespace = cmp.Or(c.context, "default")
		q.HasContextNamespace = c.context != ""
		found := q.Describe(h)
		assert.Equal(t, c.want, found.NamespaceOrigin, name)
		assert.Equal(t, c.isRefused, found.ContextErr != nil, name)
		assert.Equal(t, c.hasNewFlag, found.HasNewFlag, name)
	}
}
