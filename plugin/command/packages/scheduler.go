package packages

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/api"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/bundle"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/debug"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/schedule"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/inputfile"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
	packageprinters "github.com/kubectl-tazuna/kubectl-tazuna/printers/packages"
)

type schedulerOptions struct {
	ask     askOptions
	name    string
	of      packageOptions
	modules []string
	graph   string
	kube    string
	version string
}

func newScheduler(env *cli.Env) *cobra.Command {
	o := &schedulerOptions{}
	cmd := &cobra.Command{
		Use:   "scheduler [NAME]",
		Short: "Show which requirement of an application is not met",
		Long: `Shows the running controller's scheduling of one application, or of all applications and
modules: whether each may run, its unmet requirement, and its dependencies.

--bundle needs no controller or cluster. It checks the package's requirements against
--kube-version, --platform-version and the modules of --module and --graph.
--graph also works without a package. Its file is a YAML list of modules:
  [{name: ingress, version: v1.2.0, needs: [certificates]}]
Modules in a dependency cycle are refused. The other modules are still used.

NAME is ` + nameUsage + `.`,
		Example: fmt.Sprintf(`  %[1]s packages scheduler demo.shop

  # check a package against a Kubernetes version and a module
  %[1]s packages scheduler --bundle . --kube-version v1.31.0 --module ingress=v1.2.0`, env.Name),
		Args:              atMostName,
		RunE:              func(cmd *cobra.Command, args []string) error { return o.run(cmd, env, args) },
		ValidArgsFunction: completeInstances(env, &o.ask),
	}
	o.ask.addFlags(cmd, &report.Scheduler{})
	f := flags.For(cmd)
	f.StringVar(&o.name, "name", "", "Application name, instead of the argument", flags.Selection)
	o.of.addPackageFlags(cmd)
	o.of.bundle = ""
	cmd.Flag("bundle").DefValue = ""
	f.StringVar(&o.kube, "kube-version", chart.DefaultKubeVersion, "Kubernetes version for --bundle", flags.Input)
	f.StringVar(&o.version, "platform-version", "", "Platform version for --bundle", flags.Input)
	f.StringArrayVar(&o.modules, "module", nil, "Enabled module for --bundle: NAME or NAME=VERSION; can be repeated",
		flags.Input)
	f.StringVar(&o.graph, "graph", "", "File with module dependencies, used without a controller", flags.Input)
	completeFlag(cmd, "name", completeInstances(env, &o.ask))
	return cmd
}

func (o *schedulerOptions) run(cmd *cobra.Command, env *cli.Env, args []string) error {
	if o.of.bundle != "" || o.graph != "" {
		return o.offline(cmd.Context(), env, args)
	}
	for _, flag := range []string{"kube-version", "platform-version", "module"} {
		if cmd.Flags().Changed(flag) {
			return fmt.Errorf("--%s needs --bundle: a controller reads this from its cluster", flag)
		}
	}
	name, err := namedArg(env, args, o.name)
	if err != nil {
		return err
	}
	clients, err := o.ask.clients(cmd.Context(), env, name)
	if err != nil {
		return err
	}
	if name == "" {
		all, err := askAll(clients,
			func(c debug.Client) (*report.Scheduler, error) { return c.Scheduler(cmd.Context()) },
			func(s *report.Scheduler) *map[string]report.Node { return &s.Nodes })
		if err != nil {
			return err
		}
		return o.print(env, all, all)
	}
	node, err := clients[0].Node(cmd.Context(), name)
	if err != nil {
		return err
	}
	return o.print(env, node, &report.Scheduler{Nodes: map[string]report.Node{name: *node}})
}

// print prints data in machine formats, and table as text.
func (o *schedulerOptions) print(env *cli.Env, data any, table *report.Scheduler) error {
	return o.ask.print(env, data, func(p printers.Options) error { return packageprinters.Scheduler(table, p) })
}

// offline schedules a package in a simulated cluster.
func (o *schedulerOptions) offline(ctx context.Context, env *cli.Env, args []string) error {
	if len(args) > 0 || o.name != "" || o.ask.given() {
		return errors.New("--bundle and --graph work without a controller, so they can't be used with a name, --socket or --via")
	}
	modules, err := o.enabled()
	if err != nil {
		return err
	}
	s := schedule.New()
	s.SetClusterInfo(schedule.ClusterInfo{Kubernetes: o.kube, Deckhouse: o.version, Bootstrapped: true})
	_, refusalErr := s.SetModules(modules)
	if o.of.bundle != "" {
		if err := o.put(ctx, env, s); err != nil {
			return err
		}
	}
	s.Resume()
	all, err := reported(s.Dump())
	if err != nil {
		return err
	}
	return errors.Join(o.print(env, all, all), refusalErr)
}

// put adds the package to the scheduler.
func (o *schedulerOptions) put(ctx context.Context, env *cli.Env, s *schedule.Scheduler) error {
	p, err := o.of.open(ctx, env)
	if err != nil {
		return err
	}
	defer closePackage(env, p)
	namespace := env.Namespace()
	if namespace == "" {
		namespace = "default"
	}
	_, err = s.Put(schedule.Node{
		Kind:         schedule.Application,
		Name:         api.InstanceName(namespace, p.Definition.Name),
		Version:      p.Definition.Version,
		Order:        schedule.ApplicationOrder,
		Requirements: p.Definition.Requirements,
	})
	return err
}

// reported converts a dump to the format of a controller's answer.
func reported(d schedule.Dump) (*report.Scheduler, error) {
	data, err := json.Marshal(d)
	if err != nil {
		return nil, fmt.Errorf("encode the scheduler: %w", err)
	}
	all := &report.Scheduler{}
	return all, json.Unmarshal(data, all)
}

// enabled returns the modules of the simulated cluster.
func (o *schedulerOptions) enabled() ([]schedule.Node, error) {
	var modules []schedule.Node
	for _, text := range o.modules {
		name, version, _ := strings.Cut(text, "=")
		modules = append(modules, schedule.Node{Kind: schedule.Module, Name: name, Version: version})
	}
	if o.graph == "" {
		return modules, nil
	}
	data, err := inputfile.ReadText(o.graph)
	if err != nil {
		return nil, fmt.Errorf("--graph: %w", err)
	}
	r := &yamlio.Reader{File: o.graph}
	root := r.Document(data)
	if root != nil {
		r.List(root, "", func(n *yamlio.Node, at string) { modules = append(modules, readModule(r, n, at)) })
	}
	if err := r.Err(); err != nil {
		return nil, fmt.Errorf("--graph: wanted a list of {name, version, needs}: %w", err)
	}
	return modules, nil
}

// readModule reads an item of --graph.
func readModule(r *yamlio.Reader, n *yamlio.Node, at string) schedule.Node {
	// A module may be named y, and 1.2 is a version.
	word := func(v *yamlio.Node, at string) string {
		if v.Kind != yamlio.ScalarNode {
			return r.Text(v, at)
		}
		return v.Value
	}
	m := schedule.Node{Kind: schedule.Module}
	ok := r.Mapping(n, at,
		yamlio.Field{Key: "name", Read: func(v *yamlio.Node, at string) { m.Name = word(v, at) }},
		yamlio.Field{Key: "version", Read: func(v *yamlio.Node, at string) { m.Version = word(v, at) }},
		yamlio.Field{Key: "needs", Read: func(v *yamlio.Node, at string) {
			r.List(v, at, func(v *yamlio.Node, at string) {
				m.Requirements.Mandatory = append(m.Requirements.Mandatory, bundle.ModuleRequirement{Name: word(v, at)})
			})
		}},
	)
	if ok && m.Name == "" {
		r.Missing(n, at, "name")
	}
	return m
}
