package linked

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strconv"

	"github.com/spf13/pflag"
	utilerrors "k8s.io/apimachinery/pkg/util/errors"
	genericapiserver "k8s.io/apiserver/pkg/server"
	"k8s.io/client-go/tools/cache"
	logsapi "k8s.io/component-base/logs/api/v1"
	"k8s.io/kubernetes/cmd/kube-apiserver/app"
	"k8s.io/kubernetes/cmd/kube-apiserver/app/options"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/home"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/standin"
	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/traffic"
)

// APIServer follows the steps of the component's own Run, except that it
// listens by itself and puts the gate around the outermost handler chain.
func (Servers) APIServer(ctx context.Context, setup cluster.Setup, flags []string) (cluster.Server, error) {
	// Three components in one process each set up logging.
	logsapi.ReapplyHandling = logsapi.ReapplyHandlingIgnoreUnchanged
	completed, err := apiServerOptions(ctx, setup, flags)
	if err != nil {
		return nil, err
	}
	// Despite its name, this function is the only way to set a resolver.
	restore := app.SetServiceResolverForTests(standin.NewServices(setup.Home.ComponentKubeconfig(traffic.Supervisor), home.State{Ports: setup.Ports}.APIURL()))
	defer restore()
	config, err := app.NewConfig(completed)
	if err != nil {
		return nil, fmt.Errorf("configure kube-apiserver: %w", err)
	}
	wrapHandlerChain(config, setup.Gate)
	completedConfig, err := config.Complete()
	if err != nil {
		return nil, fmt.Errorf("complete kube-apiserver: %w", err)
	}
	server, err := app.CreateServerChain(completedConfig)
	if err != nil {
		return nil, fmt.Errorf("create kube-apiserver: %w", err)
	}
	prepared, err := server.PrepareRun()
	if err != nil {
		return nil, fmt.Errorf("prepare kube-apiserver: %w", err)
	}
	return prepared.Run, nil
}

// wrapHandlerChain changes only the aggregator. It is the last of the three chained servers, and
// requests pass only its handler chain.
func wrapHandlerChain(config *app.Config, gate *traffic.Gate) {
	generic := &config.Aggregator.GenericConfig.Config
	build := generic.BuildHandlerChainFunc
	generic.BuildHandlerChainFunc = func(handler http.Handler, c *genericapiserver.Config) http.Handler {
		return gate.Wrap(build(handler, c))
	}
}

func apiServerOptions(ctx context.Context, setup cluster.Setup, args []string) (options.CompletedOptions, error) {
	var none options.CompletedOptions
	server := options.NewServerRunOptions()
	flags := pflag.NewFlagSet("kube-apiserver", pflag.ContinueOnError)
	sets := server.Flags()
	for _, set := range sets.FlagSets {
		flags.AddFlagSet(set)
	}
	if err := flags.Parse(args); err != nil {
		return none, fmt.Errorf("parse flags of kube-apiserver: %w", err)
	}
	if err := server.GenericServerRunOptions.ComponentGlobalsRegistry.Set(); err != nil {
		return none, fmt.Errorf("set feature gates: %w", err)
	}
	informers, err := cache.NewInformerName("kube-apiserver")
	if err != nil {
		return none, fmt.Errorf("name informers of kube-apiserver: %w", err)
	}
	server.InformerName = informers
	listener, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(setup.Ports.API)))
	if err != nil {
		return none, fmt.Errorf("listen for kube-apiserver: %w", err)
	}
	server.SecureServing.Listener = setup.Gate.Listen(listener)
	completed, err := server.Complete(ctx)
	if err != nil {
		return none, fmt.Errorf("complete options of kube-apiserver: %w", err)
	}
	if errs := completed.Validate(); len(errs) > 0 {
		return none, fmt.Errorf("options of kube-apiserver: %w", utilerrors.NewAggregate(errs))
	}
	return completed, nil
}
