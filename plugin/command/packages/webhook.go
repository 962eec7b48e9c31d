package packages

import (
	"errors"
	"fmt"
	"net"
	"net/url"
	"strings"

	"github.com/spf13/cobra"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/command/flags"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/admission"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/controller/serve"
)

// webhookOptions configure the webhook that validates Applications before the API
// server stores them.
type webhookOptions struct {
	address, url, service string
	protect               bool
	operators             admission.Operators
}

func (o *webhookOptions) addFlags(cmd *cobra.Command) {
	f := flags.For(cmd)
	f.StringVar(&o.address, "webhook-bind-address", "",
		"Address of the webhook that validates Applications: HOST:PORT or :PORT (default off)", flags.Webhook)
	f.StringVar(&o.url, "webhook-url", "",
		"Webhook URL for the API server: https://HOST:PORT (default: from the bind address)", flags.Webhook)
	f.StringVar(&o.service, "webhook-service", "", "Service in front of the webhook: NAMESPACE/NAME", flags.Webhook)
	f.BoolVar(&o.protect, "protect", false,
		"Install policies that let only the controller change objects of applications", flags.Controller)
	addOperatorsFlag(cmd, &o.operators)
}

func addOperatorsFlag(cmd *cobra.Command, operators *admission.Operators) {
	flags.For(cmd).StringSliceVar((*[]string)(operators), "trusted-operator", nil,
		"ServiceAccounts that may change the protected objects of applications, as NAMESPACE/NAME", flags.Controller)
}

func (o *webhookOptions) admission() (serve.Admission, error) {
	a := serve.Admission{Address: o.address, Protect: o.protect, Operators: o.operators}
	if err := o.operators.Validate(o.protect); err != nil {
		return a, err
	}
	switch {
	case o.address == "" && o.url == "" && o.service == "":
		return a, nil
	case o.address == "":
		return a, errors.New("--webhook-url and --webhook-service need --webhook-bind-address")
	case o.url != "" && o.service != "":
		return a, errors.New("--webhook-url and --webhook-service can't be used together")
	case o.url == "" && o.service == "" && net.ParseIP(hostOf(o.address)) == nil:
		return a, fmt.Errorf("--webhook-bind-address %q: needs an IP address that the API server can reach, unless you use --webhook-url or --webhook-service",
			o.address)
	case o.url == "" && o.service == "":
		return a, nil
	case o.url != "":
		u, err := url.Parse(o.url)
		if err != nil || u.Scheme != "https" || u.Hostname() == "" || strings.Trim(u.Path, "/") != "" {
			return a, fmt.Errorf("--webhook-url: wanted https://HOST:PORT, found %q", o.url)
		}
		a.Endpoint = admission.Endpoint{URL: o.url}
		return a, nil
	}
	namespace, name, ok := strings.Cut(o.service, "/")
	if !ok || !isLabel(namespace) || !isLabel(name) {
		return a, fmt.Errorf("--webhook-service: wanted NAMESPACE/NAME, found %q", o.service)
	}
	a.Endpoint = admission.Endpoint{Namespace: namespace, Service: name}
	return a, nil
}

// hostOf returns the host of HOST:PORT, or "" if the address is invalid.
func hostOf(address string) string {
	host, _, err := net.SplitHostPort(address)
	if err != nil {
		return ""
	}
	return host
}
