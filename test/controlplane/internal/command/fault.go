package command

import (
	"errors"
	"time"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/test/controlplane/internal/traffic"
)

// faultOptions are the flags of the fault command.
type faultOptions struct {
	rule     traffic.Rule
	cutAfter bool
	when     string
	list     bool
	clear    bool
}

func newFault(open opener) *cobra.Command {
	var opts faultOptions
	cmd := &cobra.Command{
		Use:   "fault",
		Short: "Inject faults into matching requests",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			client, err := open.client()
			if err != nil {
				return err
			}
			var result any
			switch {
			case opts.list:
				result, err = client.Rules(cmd.Context())
			case opts.clear:
				result, err = client.ClearRules(cmd.Context())
			default:
				var rule traffic.Rule
				if rule, err = opts.complete(); err == nil {
					result, err = client.AddRule(cmd.Context(), rule)
				}
			}
			if err != nil {
				return err
			}
			return printJSON(cmd.OutOrStdout(), result)
		},
	}
	bindFault(cmd, &opts)
	return cmd
}

func bindFault(cmd *cobra.Command, opts *faultOptions) {
	flags, rule := cmd.Flags(), &opts.rule
	flags.StringVar(&rule.Match, "match", "",
		"requests to match: key=value pairs of verb, group, resource, subresource, namespace, name, method, path, user-agent, writes, dry-run, nth")
	flags.IntVar(&rule.Status, "status", 0, "respond with this status code instead of performing the request")
	flags.IntVar(&rule.RetryAfter, "retry-after", 0, "with --status: seconds in the Retry-After header")
	flags.StringVar(&rule.Message, "message", "", "with --status: message of the response")
	flags.BoolVar(&rule.Cut, "cut", false, "close the connection instead of performing the request")
	flags.BoolVar(&opts.cutAfter, "cut-after", false, "perform the request, then close the connection without a response")
	flags.DurationVar(&rule.CutIn.Duration, "cut-in", 0, "perform the request and respond, then close the connection after this time")
	flags.DurationVar(&rule.Delay.Duration, "delay", 0, "delay the request by this time")
	flags.StringVar(&rule.HoldFile, "hold", "", "create this file, and delay the request until the file is deleted")
	flags.IntVar(&rule.KillPID, "kill-pid", 0, "kill this process and close the connection")
	flags.StringVar(&rule.KillPIDFile, "kill-pid-file", "", "like --kill-pid, with the process id read from a file when the rule fires")
	flags.StringVar(&opts.when, "when", "", "with --kill-pid or --cut: act before (default) or after the request is performed")
	flags.IntVar(&rule.Times, "times", 0, "number of times that the rule fires (default: always, or once with nth)")
	flags.BoolVar(&opts.list, "list", false, "list the rules with their counts")
	flags.BoolVar(&opts.clear, "clear", false, "remove all rules")
	cmd.MarkFlagsMutuallyExclusive("status", "cut", "cut-after", "cut-in", "kill-pid", "kill-pid-file", "list", "clear")
}

// complete returns the rule that the flags describe.
func (o faultOptions) complete() (traffic.Rule, error) {
	rule := o.rule
	rule.When = traffic.When(o.when)
	if o.cutAfter {
		rule.Cut, rule.When = true, traffic.After
	}
	return rule, rule.Validate()
}

func newLatency(open opener) *cobra.Command {
	var latency traffic.Latency
	var add string
	cmd := &cobra.Command{
		Use:   "latency",
		Short: "Delay the requests of clients, or list the delays",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			client, err := open.client()
			if err != nil {
				return err
			}
			if add == "" {
				latencies, err := client.Latencies(cmd.Context())
				if err != nil {
					return err
				}
				return printJSON(cmd.OutOrStdout(), latencies)
			}
			if latency.Add.Duration, err = time.ParseDuration(add); err != nil {
				return errors.New("--add: want a duration such as 20ms, or 0")
			}
			latencies, err := client.SetLatency(cmd.Context(), latency)
			if err != nil {
				return err
			}
			return printJSON(cmd.OutOrStdout(), latencies)
		},
	}
	cmd.Flags().StringVar(&add, "add", "", "delay of each request; 0 removes the delay, or all delays without --user-agent")
	cmd.Flags().StringVar(&latency.UserAgent, "user-agent", "", "only user agents with this prefix (default: every client)")
	return cmd
}
