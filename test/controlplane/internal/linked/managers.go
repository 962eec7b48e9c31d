package linked

import (
	"context"
	"fmt"

	"github.com/spf13/pflag"
	"k8s.io/client-go/tools/cache"
	cliflag "k8s.io/component-base/cli/flag"
	kcmapp "k8s.io/kubernetes/cmd/kube-controller-manager/app"
	kcmoptions "k8s.io/kubernetes/cmd/kube-controller-manager/app/options"
	schedapp "k8s.io/kubernetes/cmd/kube-scheduler/app"
	schedoptions "k8s.io/kubernetes/cmd/kube-scheduler/app/options"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/cluster"
)

// ControllerManager implements cluster.Servers.
func (Servers) ControllerManager(flags []string) cluster.Server {
	return func(ctx context.Context) error { return runControllerManager(ctx, flags) }
}

// Scheduler implements cluster.Servers.
func (Servers) Scheduler(flags []string) cluster.Server {
	return func(ctx context.Context) error { return runScheduler(ctx, flags) }
}

func runControllerManager(ctx context.Context, flags []string) error {
	manager, err := kcmoptions.NewKubeControllerManagerOptions()
	if err != nil {
		return fmt.Errorf("options of kube-controller-manager: %w", err)
	}
	known, disabled, aliases := kcmapp.KnownControllers(), kcmapp.ControllersDisabledByDefault(), kcmapp.ControllerAliases()
	sets := manager.Flags(known, disabled, aliases)
	if err := parseInto(sets, flags); err != nil {
		return fmt.Errorf("parse flags of kube-controller-manager: %w", err)
	}
	if err := manager.ComponentGlobalsRegistry.Set(); err != nil {
		return fmt.Errorf("set feature gates: %w", err)
	}
	config, err := manager.Config(ctx, known, disabled, aliases)
	if err != nil {
		return fmt.Errorf("configure kube-controller-manager: %w", err)
	}
	return kcmapp.Run(ctx, config.Complete())
}

func runScheduler(ctx context.Context, flags []string) error {
	scheduler := schedoptions.NewOptions()
	if err := parseInto(*scheduler.Flags, flags); err != nil {
		return fmt.Errorf("parse flags of kube-scheduler: %w", err)
	}
	if err := scheduler.ComponentGlobalsRegistry.Set(); err != nil {
		return fmt.Errorf("set feature gates: %w", err)
	}
	informers, err := cache.NewInformerName("kube-scheduler")
	if err != nil {
		return fmt.Errorf("name informers of kube-scheduler: %w", err)
	}
	scheduler.InformerName = informers
	config, sched, err := schedapp.Setup(ctx, scheduler)
	if err != nil {
		return fmt.Errorf("set up kube-scheduler: %w", err)
	}
	return schedapp.Run(ctx, config, sched)
}

func parseInto(sets cliflag.NamedFlagSets, args []string) error {
	all := pflag.NewFlagSet("", pflag.ContinueOnError)
	for _, set := range sets.FlagSets {
		all.AddFlagSet(set)
	}
	return all.Parse(args)
}
