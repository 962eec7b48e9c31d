package records

import (
	"context"
	"errors"
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/input"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/wording"
)

// OpenEnvironment returns a Lookup for another environment of the tazuna.yaml. The user's flags are meant for the
// environment of the run. So they override neither another context nor the namespace of the records.
func (k *Lookup) OpenEnvironment(ctx context.Context, name string) (*Lookup, error) {
	if name == k.Loaded.Source.Environment {
		return nil, errors.New("it is the environment of this run: use --keep-images")
	}
	l, err := k.LoadEnvironment(name)
	if err != nil {
		return nil, err
	}
	if l == nil {
		return nil, fmt.Errorf("wanted an environment of the tazuna.yaml%s",
			wording.DidYouMean(name, config.Names(k.Loaded.File.Declared)))
	}
	loader := *k.Loader
	loader.TypedNamespace = ""
	if l.File.Environment.RecordNamespace != "" {
		loader.RecordNamespace = ""
	}
	wanted := l.Defaults().Context
	if wanted != "" && wanted != k.Loaded.Defaults().Context {
		loader.Connect = func(t host.Defaults, requests int) (*cluster.Client, error) {
			t.IgnoresFlags = true
			return k.Loader.Connect(t, requests)
		}
	}
	other, err := NewLookup(ctx, &loader, l, 0)
	if unusable, ok := errors.AsType[*input.ContextError](err); ok {
		return nil, unusable.Err // --context wouldn't help
	}
	return other, err
}
