package packages

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/inspect/remote"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// askOptions select the controller and the output format.
type askOptions struct {
	via             string
	socket          string
	systemNamespace string
	secrets         bool
	output          cli.Output
}

// addFlags adds the flags of a command whose answer has the type of sample.
func (o *askOptions) addFlags(cmd *cobra.Command, sample any) {
	o.addControllerFlags(cmd)
	f := flags.For(cmd)
	o.output.Value = "text"
	o.output.AddFlag(cmd, sample, "text")
	f.BoolVar(&o.secrets, "show-secrets", false, showSecretsHelp, flags.Output)
}

// addControllerFlags adds the flags that select the controller.
func (o *askOptions) addControllerFlags(cmd *cobra.Command) {
	o.addSocketFlag(cmd)
	f := flags.For(cmd)
	f.StringVar(&o.via, "via", "",
		"Controller to query: socket (on this machine), exec (in a Pod of the cluster), deckhouse (default: the first one found)",
		flags.Controller)
	f.StringVar(&o.systemNamespace, "system-namespace", "",
		"Namespace of the controller, if not "+controller.DefaultSystemNamespace, flags.Controller)
	completeFlag(cmd, "via", cobra.FixedCompletions(remote.Names(), cobra.ShellCompDirectiveNoFileComp))
}

func (o *askOptions) addSocketFlag(cmd *cobra.Command) {
	flags.For(cmd).StringVar(&o.socket, "socket", "",
		"Socket of the controller (default: the local socket for this cluster)", flags.Controller)
}

// validate checks the flags that select the controller.
func (o *askOptions) validate() error {
	_, err := o.parseMethod()
	return err
}

func (o *askOptions) parseMethod() (remote.Method, error) {
	method, err := remote.ParseMethod(o.via)
	if err != nil {
		return "", fmt.Errorf("--via: %w", err)
	}
	if o.socket != "" && method != "" && method != remote.Socket {
		return "", fmt.Errorf("--socket can't be used with --via %s", method)
	}
	return method, nil
}

// given reports whether a flag selects the controller.
func (o *askOptions) given() bool { return o.socket != "" || o.via != "" }

// client returns a client for the process that runs an application. The name may be empty.
func (o *askOptions) client(ctx context.Context, env *cli.Env, name string) (debug.Client, error) {
	all, err := o.clients(ctx, env, name)
	if err != nil {
		return debug.Client{}, err
	}
	return all[0], nil
}

// clients returns the one process that runs an application. Without a name, it returns the controller
// and then each "packages dev".
func (o *askOptions) clients(ctx context.Context, env *cli.Env, name string) ([]debug.Client, error) {
	devs, err := o.findDevClients(ctx, env, name)
	if err != nil {
		return nil, err
	}
	if name != "" && len(devs) > 0 {
		return devs, nil
	}
	transport, err := o.transport(ctx, env)
	if remote.IsAbsent(err) && len(devs) > 0 {
		return devs, nil
	}
	if err != nil {
		return nil, err
	}
	return append([]debug.Client{{Transport: transport, Masker: env.Masker(o.secrets)}}, devs...), nil
}

// findDevClients returns clients for "packages dev", unless a flag selects a controller.
func (o *askOptions) findDevClients(ctx context.Context, env *cli.Env, name string) ([]debug.Client, error) {
	if o.socket != "" || (o.via != "" && o.via != string(remote.Socket)) {
		return nil, nil
	}
	sockets, err := locateDevSockets(env)
	if err != nil {
		return nil, err
	}
	var all []debug.Client
	for _, socket := range sockets.Find(ctx, name) {
		all = append(all, debug.Client{Transport: socket, Masker: env.Masker(o.secrets)})
	}
	return all, nil
}

func locateDevSockets(env *cli.Env) (debug.DevSockets, error) {
	client, err := env.Connect()
	if err != nil {
		return debug.DevSockets{}, err
	}
	return debug.DevSockets{Getenv: env.Getenv, Server: client.Context().Server}, nil
}

// askAll joins the answers of several processes. entries selects the map in an answer.
func askAll[T, E any](
	clients []debug.Client, ask func(debug.Client) (*T, error), entries func(*T) *map[string]E,
) (*T, error) {
	var last *T
	all := map[string]E{}
	for _, client := range slices.Backward(clients) { // the controller's other fields count
		answer, err := ask(client)
		if err != nil {
			return nil, err
		}
		maps.Copy(all, *entries(answer))
		last = answer
	}
	*entries(last) = all
	return last, nil
}

// resolve returns the full name of an application, and a client for its controller.
func (o *askOptions) resolve(ctx context.Context, env *cli.Env, text string) (string, debug.Client, error) {
	name, err := instanceName(env, text)
	if err != nil {
		return "", debug.Client{}, err
	}
	client, err := o.client(ctx, env, name)
	return name, client, err
}

// transport finds a reachable controller.
func (o *askOptions) transport(ctx context.Context, env *cli.Env) (debug.Transport, error) {
	method, err := o.parseMethod()
	if err != nil {
		return nil, err
	}
	if o.socket != "" { // the cluster isn't needed
		return debug.Socket{Path: o.socket}, nil
	}
	client, err := env.Connect()
	if err != nil {
		return nil, err
	}
	config, err := env.RESTConfig()
	if err != nil {
		return nil, fmt.Errorf("read the kubeconfig: %w", err)
	}
	config.UserAgent = env.UserAgent()
	return remote.Finder{
		Client:          client,
		Runner:          remote.Streams{Config: config},
		SystemNamespace: o.systemNamespace,
		Masker:          env.Masker(false),
		Commands:        env.Commands(),
		Socket:          func(ctx context.Context) (string, error) { return socketPath(ctx, env) },
	}.Find(ctx, method)
}

// socketPath returns the socket of this cluster's controller on this machine.
func socketPath(ctx context.Context, env *cli.Env) (string, error) {
	uid, err := clusterUID(ctx, env)
	if err != nil {
		return "", err
	}
	return debug.SocketPath(env.Getenv, uid), nil
}

// clusterUID returns the UID that identifies the cluster.
func clusterUID(ctx context.Context, env *cli.Env) (string, error) {
	client, err := env.Connect()
	if err != nil {
		return "", err
	}
	uid, err := client.ClusterUID(ctx)
	switch {
	case err != nil:
		return "", fmt.Errorf("find the controller of this cluster: %w (use --socket to skip this lookup)", err)
	case uid == "":
		return "", errors.New("find the controller of this cluster: no permission to read the namespace kube-system, whose UID identifies the cluster: use --socket")
	}
	return uid, nil
}

// explainNotLoaded improves the error for an application that exists in the cluster but isn't
// loaded by the controller. It adds the state of the application. It returns other
// errors unchanged, and also if the cluster can't be read.
func explainNotLoaded(ctx context.Context, env *cli.Env, name string, err error) error {
	var none *debug.NotHeldError
	if !errors.As(err, &none) {
		return err
	}
	apps, lookupErr := findApplications(ctx, env)
	if lookupErr != nil {
		return err
	}
	app, lookupErr := apps.Get(ctx, name)
	if lookupErr != nil {
		return err
	}
	line := report.LineOf(app, env.Clock.Now())
	return fmt.Errorf("the controller has not loaded the application %s yet (%s): %s", name, line.State, line.Message)
}

// print prints an answer in the selected format.
func (o *askOptions) print(env *cli.Env, answer any, text func(printers.Options) error) error {
	return env.PrintResult(o.output, answer, text)
}

const nameUsage = "NAMESPACE.INSTANCE, NAMESPACE/INSTANCE, or INSTANCE with -n"

// instanceName parses the name of an application in any of its notations. Without a
// namespace, it uses the namespace of -n or of the context.
func instanceName(env *cli.Env, text string) (string, error) {
	namespace, name, both := strings.Cut(text, "/")
	if !both {
		namespace, name, both = api.SplitInstanceName(text)
		if !both {
			namespace = ""
			name = text
		}
	}
	given := env.Namespace()
	switch {
	case !isLabel(name) || (both && !isLabel(namespace)):
		return "", fmt.Errorf("application name: wanted %s, found %q", nameUsage, text)
	case both && given != "" && given != namespace:
		return "", fmt.Errorf("application name %q conflicts with -n %s: the namespaces differ", text, given)
	case both:
		return api.InstanceName(namespace, name), nil
	case given != "":
		return api.InstanceName(given, name), nil
	}
	client, err := env.Connect()
	if err != nil {
		return "", err
	}
	namespace, _ = client.Namespace()
	return api.InstanceName(namespace, name), nil
}

func isLabel(text string) bool { return len(validation.IsDNS1123Label(text)) == 0 }

// namedArg returns the name from the only argument or from --name. The flag exists for
// compatibility with Deckhouse's commands. It returns "" if there is no name.
func namedArg(env *cli.Env, args []string, flag string) (string, error) {
	switch {
	case len(args) > 0 && flag != "":
		return "", fmt.Errorf("the name is given twice: %q and --name %s", args[0], flag)
	case len(args) > 0:
		return instanceName(env, args[0])
	case flag != "":
		return instanceName(env, flag)
	}
	return "", nil
}

// atMostName accepts at most one argument.
func atMostName(_ *cobra.Command, args []string) error {
	if len(args) > 1 {
		return fmt.Errorf("wanted at most one argument, %s, found %d", nameUsage, len(args))
	}
	return nil
}

// completeInstances completes the names of applications from the cluster. If a socket
// is given, it completes the applications of that controller.
func completeInstances(env *cli.Env, o *askOptions) cobra.CompletionFunc {
	return func(cmd *cobra.Command, args []string, text string) ([]cobra.Completion, cobra.ShellCompDirective) {
		if len(args) > 0 {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		if o.socket == "" {
			return completeApplications(env)(cmd, args, text)
		}
		client, err := o.client(cmd.Context(), env, "")
		if err != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		all, err := client.Instances(cmd.Context())
		if err != nil {
			return nil, cobra.ShellCompDirectiveNoFileComp
		}
		var names []cobra.Completion
		for name := range all.Apps {
			names = append(names, name)
		}
		return names, cobra.ShellCompDirectiveNoFileComp
	}
}
