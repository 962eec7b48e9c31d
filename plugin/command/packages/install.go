package packages

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/admission"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/install"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/manual"
)

// Manifest is a set of objects with its own record.
type Manifest struct {
	Name string
	// YAML contains the objects as a stream of documents.
	YAML []byte
}

// Applier applies objects that a command has created, in the same way as "apply" does
// for files. It shows the changes, asks for confirmation, applies the objects and
// records them. It deletes recorded objects that are no longer part of the manifests.
type Applier interface {
	// AddFlags adds the flags for a run, such as --yes and --dry-run.
	AddFlags(cmd *cobra.Command)
	// DryRun returns none, client or server.
	DryRun() string
	// Apply applies the manifests. Its error has the exit code.
	Apply(ctx context.Context, manifests []Manifest) error
}

type installOptions struct {
	install  install.Options
	applier  Applier
	rights   string
	output   cli.Output
	monitors string
}

func newInstall(env *cli.Env, engine Engine) *cobra.Command {
	o := &installOptions{install: install.DefaultOptions(env.Version), applier: engine.Applier}
	cmd := &cobra.Command{
		Use:   "install [-- FLAG...]",
		Short: "Install the packages controller into the cluster",
		Long: `Installs "packages controller" in the cluster: CRDs, namespace, ServiceAccount with
roles, Deployment, Service, the webhook that validates Applications, and policies that
protect their objects.

--namespaces limits the controller's permissions to the namespaces of your applications.
A first installation needs it, and later runs keep the installed value. With '*', the
controller can create Pods and read Secrets in all namespaces, and other users can do so
through it.

The command runs "apply" with the records packages-crds and packages-controller. It
shows the diff, asks, and waits until the controller is ready. Run it again to change
the version or flags. It also keeps the installed --rbac. Other omitted flags return to
their defaults, with a warning.
It writes only changed objects and prunes obsolete ones.
"packages uninstall" removes the installation.

The Pod meets the Pod security level restricted. With --fixed-user=false, your image needs a
numeric USER other than 0, unless the cluster assigns one. While another Pod takes over, the
webhook blocks new Applications and changes of their spec, for up to 15 s after a crash.
If a local controller wrote the policies of --protect, use --force-conflicts.

--dry-run=client -o yaml prints the objects without contacting a cluster, with the
purpose of each role rule. Arguments after -- are passed to "packages controller".
The command refuses to install in a cluster that runs Deckhouse.
Manual: ` + manual.RunPackages + `
Permissions: ` + manual.ControllerRights,
		Example: fmt.Sprintf(`  # manage two namespaces, with permissions only there (recommended);
  # run again to upgrade to this version
  %[1]s packages install --namespaces shop,blog

  # for all namespaces
  %[1]s packages install --namespaces '*'

  # write the manifests to a file
  %[1]s packages install --namespaces shop --dry-run=client -o yaml > controller.yaml

  # look for missing objects less often
  %[1]s packages install -- --drift-interval=15m`, env.Name),
		Args: func(cmd *cobra.Command, args []string) error {
			n := cmd.ArgsLenAtDash()
			if len(args) > 0 && n != 0 {
				return fmt.Errorf("unexpected argument %q: put controller flags after --", args[0])
			}
			return nil
		},
		RunE: func(cmd *cobra.Command, args []string) error {
			o.install.Args = args
			o.install.Namespace = systemNamespace(cmd, env)
			return o.run(cmd.Context(), env, cmd.Flags().Changed)
		},
	}
	o.addFlags(cmd)
	return cmd
}

func (o *installOptions) addFlags(cmd *cobra.Command) {
	f := flags.For(cmd)
	i := &o.install
	o.applier.AddFlags(cmd)
	o.output.AddFlag(cmd, nil, "yaml", "json").Usage += " instead of the diff. It needs --dry-run=client"
	f.StringVar(&i.Image, "image", i.Image, "Controller image (default: the image of this release)", flags.Controller)
	f.StringSliceVar(&i.PullSecrets, "image-pull-secret", nil, "Image pull Secret in the controller's namespace",
		flags.Controller)
	f.IntVar(&i.Replicas, "replicas", i.Replicas,
		"Number of controllers. One leads, the others stand by. Several spread over nodes and get a disruption budget",
		flags.Controller)
	f.StringToStringVar(&i.Requests, "requests", i.Requests, "Container resource requests", flags.Controller)
	f.StringToStringVar(&i.Limits, "limits", i.Limits, "Container resource limits, including hooks", flags.Controller)
	f.StringToStringVar(&i.Annotations, "pod-annotation", nil, "Annotations of the Pods", flags.Controller)
	addSystemNamespace(cmd)
	f.BoolVar(&i.CreateNamespace, "create-namespace", i.CreateNamespace,
		"Create the namespace. If false, it must exist, and uninstall keeps it", flags.Controller)
	f.StringSliceVar(&i.Namespaces, "namespaces", nil,
		"Limit the controller and its permissions to these namespaces, or '*' for all (default: the installed ones)", flags.Controller)
	f.StringVar(&o.rights, "rbac", string(i.Rights),
		"Controller permissions in application namespaces: common (kinds that packages usually contain), minimal (only what the controller itself needs), cluster-admin, none (create no roles). Your own roles can extend common and minimal",
		flags.Controller)
	f.StringVar(&i.PlatformVersion, "platform-version", "",
		"Version to check deckhouse requirements against. If unset, new applications with such a requirement wait",
		flags.Controller)
	f.BoolVar(&i.Webhook, "webhook", i.Webhook, "Install the admission webhook that validates Applications",
		flags.Webhook)
	f.BoolVar(&i.Protect, "protect", i.Protect,
		"Install admission policies that let only the controller change objects of applications", flags.Controller)
	addOperatorsFlag(cmd, &i.Operators)
	f.BoolVar(&i.FixedUser, "fixed-user", i.FixedUser,
		"Run the Pod as user and group 65532. If omitted, it is false on a cluster that serves security.openshift.io, but not with -o",
		flags.Controller)
	f.StringVar(&o.monitors, "prometheus", "auto",
		"Create a PrometheusRule and a ServiceMonitor: auto (if the cluster serves them, but not with -o), true or false",
		flags.Controller)
	completeFlag(cmd, "rbac", cobra.FixedCompletions(install.AllRights(), cobra.ShellCompDirectiveNoFileComp))
	completeFlag(cmd, "prometheus", cobra.FixedCompletions([]string{"auto", "true", "false"}, cobra.ShellCompDirectiveNoFileComp))
}

const systemNamespaceFlag = "system-namespace"

func addSystemNamespace(cmd *cobra.Command) {
	flags.For(cmd).StringVar(new(string), systemNamespaceFlag, controller.DefaultSystemNamespace,
		"Namespace of the controller (same as -n)", flags.Controller)
}

// systemNamespace returns the value of --system-namespace. If that flag isn't set, it
// returns the value of -n.
func systemNamespace(cmd *cobra.Command, env *cli.Env) string {
	f := cmd.Flags().Lookup(systemNamespaceFlag)
	given := env.Namespace()
	if given != "" && !f.Changed {
		return given
	}
	return f.Value.String()
}

func (o *installOptions) run(ctx context.Context, env *cli.Env, isGiven func(flag string) bool) error {
	if err := o.validate(isGiven); err != nil {
		return err
	}
	if o.output.Value != "" {
		return o.print(env)
	}
	client, err := env.Connect()
	if err != nil {
		return err
	}
	if err := controller.RefuseDeckhouse(ctx, client); err != nil {
		return cli.Exit(cli.ExitRefused, fmt.Errorf("packages install: %w", err))
	}
	if err := o.keepPermissions(ctx, client, isGiven); err != nil {
		return err
	}
	if o.install.Protect {
		if err := admission.CheckPolicies(ctx, client); err != nil {
			return err
		}
	}
	if err := o.findMonitoring(ctx, client); err != nil {
		return err
	}
	if !isGiven("fixed-user") {
		assigns, err := install.AssignsUsers(ctx, client)
		if err != nil {
			return fmt.Errorf("check whether the cluster assigns users to Pods: %w (use --fixed-user to skip this check)", err)
		}
		o.install.FixedUser = !assigns
	}
	objects, err := install.Objects(o.install)
	if err != nil {
		return err
	}
	manifests, err := manifestsOf(objects)
	if err != nil {
		return err
	}
	o.warn(ctx, env, client, isGiven)
	if err := o.applier.Apply(ctx, manifests); err != nil {
		return err
	}
	if o.applier.DryRun() == "none" {
		env.Note("The controller runs in namespace %s. Next, create a PackageRepository and then Applications. See %s",
			o.install.Namespace, manual.RunPackages)
	}
	return nil
}

// warn names the risks of an installation before the question.
func (o *installOptions) warn(
	ctx context.Context, env *cli.Env, client *cluster.Client, isGiven func(flag string) bool,
) {
	if o.install.Rights == install.RightsNone {
		env.Note("No roles are created (--rbac=none). The controller can't work until you bind roles to the user %s",
			o.install.User())
	}
	text := o.install.Reach()
	if text != "" {
		env.Warn(text)
	}
	current, err := install.ReadCurrent(ctx, client, o.install.Namespace)
	switch {
	case err != nil:
		env.Note("not checked: which settings return to their defaults: %v", err)
	case current != nil:
		for _, setting := range install.Resets(*current, o.install, isGiven) {
			env.Warn("this run resets a setting of the installation: to keep it, repeat " + setting)
		}
	}
	if o.install.PlatformVersion != "" {
		warnOfSuspensions(ctx, env, client, func(f *controller.ClusterInfo) { f.Platform = o.install.PlatformVersion })
	}
}

// namespacesAdvice ends the errors about --namespaces.
const namespacesAdvice = "use --namespaces=NAME,… with the namespaces of your applications, or --namespaces='*' for all"

// keepPermissions takes the omitted --rbac and --namespaces from the installed controller. A default might widen its
// permissions.
func (o *installOptions) keepPermissions(ctx context.Context, client *cluster.Client, isGiven func(flag string) bool) error {
	if !isGiven("rbac") {
		rights, isInstalled, err := install.ReadRights(ctx, client, o.install.Namespace)
		if err != nil {
			return fmt.Errorf("read the roles of the installed controller: %w (use --rbac to skip this)", err)
		}
		if isInstalled {
			o.install.Rights = rights
		}
	}
	if isGiven("namespaces") {
		return nil
	}
	return o.keepNamespaces(ctx, client)
}

func (o *installOptions) keepNamespaces(ctx context.Context, client *cluster.Client) error {
	namespaces, isInstalled, err := install.ReadNamespaces(ctx, client, o.install.Namespace)
	if err != nil {
		return fmt.Errorf("read the namespaces of the installed controller: %w: %s", err, namespacesAdvice)
	}
	if !isInstalled {
		return fmt.Errorf("namespace %s has no controller yet: %s", o.install.Namespace, namespacesAdvice)
	}
	o.install.Namespaces = namespaces
	return nil
}

// validateNamespaces turns '*' into the empty list, which means all namespaces.
func (o *installOptions) validateNamespaces(isGiven bool) error {
	switch {
	case slices.Equal(o.install.Namespaces, []string{"*"}):
		o.install.Namespaces = nil
	case slices.Contains(o.install.Namespaces, "*"):
		return errors.New("--namespaces has both '*' and names: " + namespacesAdvice)
	case isGiven && len(o.install.Namespaces) == 0:
		return errors.New("--namespaces is empty: " + namespacesAdvice)
	case !isGiven && o.output.Value != "":
		return errors.New("--output doesn't read the installed controller: " + namespacesAdvice)
	}
	return nil
}

func (o *installOptions) validate(isGiven func(flag string) bool) error {
	o.install.Rights = install.Rights(o.rights)
	switch o.monitors {
	case "auto":
	case "true", "false":
		o.install.Rules = o.monitors == "true"
		o.install.Monitor = o.monitors == "true"
	default:
		return fmt.Errorf("--prometheus: wanted auto, true or false, found %q", o.monitors)
	}
	if o.output.Value != "" && o.applier.DryRun() != "client" {
		return errors.New("--output only prints the objects: use it with --dry-run=client")
	}
	if err := o.validateNamespaces(isGiven("namespaces")); err != nil {
		return err
	}
	return o.install.Validate()
}

// print prints the objects without accessing a cluster.
func (o *installOptions) print(env *cli.Env) error {
	objects, err := install.Objects(o.install)
	if err != nil {
		return err
	}
	format := install.YAML
	if o.output.Value == "json" {
		format = install.JSON
	}
	data, err := format(objects)
	if err != nil {
		return err
	}
	_, err = env.Out.Write(data)
	return err
}

// findMonitoring checks which kinds of the Prometheus operator the cluster serves, if
// --prometheus is auto.
func (o *installOptions) findMonitoring(ctx context.Context, client *cluster.Client) error {
	if o.monitors != "auto" {
		return nil
	}
	for kind, wanted := range map[string]*bool{install.KindRule: &o.install.Rules, install.KindMonitor: &o.install.Monitor} {
		_, err := client.Mapping(ctx, schema.GroupKind{
			Group: install.MonitoringGroup,
			Kind:  kind,
		}, install.MonitoringVersion)
		var none *cluster.ErrNoKind
		if err != nil && !errors.As(err, &none) {
			return fmt.Errorf("check whether the cluster serves %s: %w (use --prometheus=false to skip this check)",
				kind, err)
		}
		*wanted = err == nil
	}
	return nil
}

// manifestsOf assigns the objects to their records.
func manifestsOf(objects []install.Object) ([]Manifest, error) {
	var definitions, rest []install.Object
	for _, o := range objects {
		if o.Definition {
			definitions = append(definitions, o)
		} else {
			rest = append(rest, o)
		}
	}
	var out []Manifest
	for _, of := range []struct {
		name    string
		objects []install.Object
	}{{install.DefinitionsManifest, definitions}, {install.Manifest, rest}} {
		data, err := install.YAML(of.objects)
		if err != nil {
			return nil, err
		}
		out = append(out, Manifest{Name: of.name, YAML: data})
	}
	return out, nil
}
