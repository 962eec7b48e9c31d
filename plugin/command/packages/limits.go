package packages

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart/apart"
)

// defaultHookMemory fits into a controller with 1 GiB, along with two render processes.
const defaultHookMemory = 256 << 20

// limitOptions limit the resources of a single application, so that the controller has
// enough for all of them.
type limitOptions struct {
	renderMemory  resource.QuantityValue
	renderTimeout time.Duration
	hookMemory    resource.QuantityValue
	settings      resource.QuantityValue
}

func newLimitOptions() limitOptions {
	return limitOptions{
		renderMemory:  binary(apart.DefaultMemory),
		renderTimeout: apart.DefaultTime,
		hookMemory:    binary(defaultHookMemory),
		settings:      binary(controller.DefaultSettingsLimit),
	}
}

func binary(bytes int64) resource.QuantityValue {
	return resource.QuantityValue{Quantity: *resource.NewQuantity(bytes, resource.BinarySI)}
}

func (o *limitOptions) addFlags(cmd *cobra.Command) {
	f := flags.For(cmd)
	f.Var(&o.renderMemory, "render-memory",
		"Memory limit of each process that renders an application's templates. Up to two run at a time", flags.Hooks)
	f.DurationVar(&o.renderTimeout, "render-timeout", o.renderTimeout,
		"Time limit for rendering the templates of an application", flags.Hooks)
	f.Var(&o.hookMemory, "hook-memory",
		"Memory limit for all hooks that run in a namespace, with the processes that they start (Linux only); 0 is no limit",
		flags.Hooks)
	f.Var(&o.settings, "settings-limit",
		"Limit for the settings of all Applications in a namespace together, as JSON; 0 is no limit", flags.Controller)
}

// check refuses limits that are too small to work.
func (o *limitOptions) check() error {
	var faults []error
	if o.renderMemory.Value() < apart.LeastMemory {
		least := binary(apart.LeastMemory)
		faults = append(faults, fmt.Errorf("--render-memory: wanted at least %s, found %s",
			least.String(), o.renderMemory.String()))
	}
	if o.renderTimeout <= 0 {
		faults = append(faults, fmt.Errorf("--render-timeout: wanted more than 0, found %s", o.renderTimeout))
	}
	if o.hookMemory.Sign() < 0 {
		faults = append(faults, fmt.Errorf("--hook-memory: wanted 0 or more, found %s", o.hookMemory.String()))
	}
	if o.settings.Sign() < 0 {
		faults = append(faults, fmt.Errorf("--settings-limit: wanted 0 or more, found %s", o.settings.String()))
	}
	return errors.Join(faults...)
}

// renderer returns a renderer that starts this program to render templates.
func (o *limitOptions) renderer() *apart.Renderer {
	return &apart.Renderer{
		Args:   []string{"packages", rendererCommand},
		Limits: apart.Limits{Memory: o.renderMemory.Value(), Time: o.renderTimeout},
	}
}
