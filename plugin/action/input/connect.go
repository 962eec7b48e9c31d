package input

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/config"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
)

// Defaults returns the context and the namespace of the selected environment.
func (l *Loaded) Defaults() host.Defaults {
	return host.Defaults{Context: l.File.Environment.Context, Namespace: l.File.Environment.Namespace}
}

// ContextError means that the context of an environment can't be used.
type ContextError struct {
	Environment string
	Err         error
}

func (e *ContextError) Error() string {
	return fmt.Sprintf("environment %s: %v; select another context with --context", e.Environment, e.Err)
}

func (e *ContextError) Unwrap() error { return e.Err }

// ConnectFor returns a client for the selected environment, unless the tazuna.yaml doesn't allow its
// cluster: then it returns the client with an error. requests limits the concurrent requests; 0 means the default.
func (loader *Loader) ConnectFor(ctx context.Context, l *Loaded, requests int) (*cluster.Client, error) {
	client, err := loader.Connect(l.Defaults(), cmp.Or(requests, cluster.DefaultMaxRequests))
	if err != nil && l.Defaults().Context != "" {
		return nil, &ContextError{Environment: l.File.Environment.Name, Err: err}
	}
	if err != nil {
		return nil, err
	}
	return client, l.CheckCluster(ctx, client)
}

// CheckCluster refuses a context or a cluster that the tazuna.yaml doesn't allow. It checks those that
// the client really uses.
func (l *Loaded) CheckCluster(ctx context.Context, client *cluster.Client) error {
	name := client.Context().Context
	if err := l.File.CheckContext(name); err != nil {
		return &host.Error{Ending: host.Refused, Err: err}
	}
	if err := l.File.CheckServer(client.Context().Server); err != nil {
		return &host.Error{Ending: host.Refused, Err: err}
	}
	flag := client.OverridingFlag()
	if flag != "" && l.File.HasContextGuard() {
		return host.Refuse("%s: %s overrides the cluster of context %q, "+
			"so context_matches can't check it: use --context to select a context for that cluster", l.File.Path, flag, name)
	}
	if len(l.File.ListClusterUIDs()) == 0 {
		return nil
	}
	uid, err := client.ClusterUID(ctx)
	if err != nil {
		return fmt.Errorf("identify the cluster of context %q: %w", name, err)
	}
	if err := l.File.CheckCluster(name, uid); err != nil {
		return &host.Error{Ending: host.Refused, Err: err}
	}
	return nil
}

// connectForCharts returns the client for a build that only prints. It is nil if the build is offline,
// or has no allowed cluster.
func (loader *Loader) connectForCharts(ctx context.Context, l *Loaded) (*cluster.Client, error) {
	if l.Source.Offline {
		return nil, nil
	}
	has, err := loader.HasCluster(l.Defaults())
	if !has {
		return nil, err
	}
	client, err := loader.ConnectFor(ctx, l, 0)
	if client == nil || err == nil {
		return client, err
	}
	if slices.ContainsFunc(l.Manifests, func(m builder.Manifest) bool { return builder.HasReleases(m.Type) }) {
		loader.Note("charts are rendered without a cluster: %v", err)
	}
	return nil, nil
}

// Environments returns the environments that the tazuna.yaml of a source declares.
func (s Source) Environments() ([]config.Environment, error) {
	path := DefaultFile
	switch {
	case s.IsEmpty():
		return nil, ErrNoInput
	case len(s.Files) == 1 && !IsStream(s.Files[0]):
		path = s.Files[0]
	case len(s.Files) > 0 || s.Kustomize != "" || s.Chart.Name != "":
		return nil, nil
	}
	is, err := s.IsTazunaFile(path)
	if !is {
		return nil, err
	}
	data, err := inputfile.ReadText(path)
	return config.Environments(data), err
}
