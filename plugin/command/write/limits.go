package write

import (
	"fmt"
	"net/url"
	"time"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/cli"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/wait"
)

// limitsVariable lets tests shorten wait.Limits, as in "watch=0s&fault=5s&stall=5s". It isn't for users.
const limitsVariable = "TAZUNA_TEST_LIMITS"

// chooseLimits sets the limits for new Pods, in the run and in its undo.
func (o *Options) chooseLimits(env *cli.Env) error {
	limits, err := parseLimits(env.Getenv(limitsVariable))
	if err != nil {
		return fmt.Errorf("%s: %w", limitsVariable, err)
	}
	if o.isGiven("timeout") || o.Run.Apply.WaitTimeout > 0 || o.Run.Apply.Timeout > 0 {
		limits.Fault = 0
	}
	o.Run.Apply.Limits = limits
	o.Run.Undo.Apply.Limits = limits
	o.Run.DemandsReadiness = o.Apply.Atomic || o.isGiven("wait")
	return nil
}

func (o *Options) isGiven(flag string) bool { return o.flags != nil && o.flags.Changed(flag) }

func parseLimits(text string) (wait.Limits, error) {
	limits := wait.DefaultLimits()
	given, err := url.ParseQuery(text)
	for name, limit := range map[string]*time.Duration{"fault": &limits.Fault, "watch": &limits.Watch, "stall": &limits.Stall} {
		if err == nil && given.Has(name) {
			*limit, err = time.ParseDuration(given.Get(name))
		}
	}
	return limits, err
}
