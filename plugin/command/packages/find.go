package packages

import (
	"context"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/objects"
)

// findApplications connects to the cluster and finds its Applications.
func findApplications(ctx context.Context, env *cli.Env) (*objects.Applications, error) {
	client, err := env.Connect()
	if err != nil {
		return nil, err
	}
	return objects.Find(ctx, client, env.Commands())
}

// findApplication returns the Application that an argument names, or a substitute for an instance of
// "packages dev".
func (o *askOptions) findApplication(
	ctx context.Context, env *cli.Env, text string,
) (*objects.Applications, *api.Application, error) {
	name, err := instanceName(env, text)
	if err != nil {
		return nil, nil, err
	}
	apps, err := o.findApplicationsWith(ctx, env, name)
	if err != nil {
		return nil, nil, err
	}
	app, err := apps.Get(ctx, name)
	return apps, app, err
}

// findApplicationsWith returns the reader for one application.
func (o *askOptions) findApplicationsWith(
	ctx context.Context, env *cli.Env, name string,
) (*objects.Applications, error) {
	devs, err := o.findDevClients(ctx, env, name)
	if err != nil {
		return nil, err
	}
	if len(devs) == 0 {
		return findApplications(ctx, env)
	}
	client, err := env.Connect()
	if err != nil {
		return nil, err
	}
	return objects.FindDev(ctx, client, devs[0], name, env.Clock.Now())
}
