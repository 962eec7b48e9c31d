package cli

import (
	"bytes"
	"fmt"
	"strings"

	"k8s.io/client-go/plugin/pkg/client/auth/exec"
	"k8s.io/client-go/rest"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
	"k8s.io/kubectl/pkg/kuberc"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
)

// credentialPlugins returns the user's policy for credential plugins from kuberc.
// kubectl only applies this file to its own commands, not to plugins. A user who
// restricts these programs expects the policy to apply to every program that uses the
// kubeconfig, so this plugin reads it too. The rest of the file, defaults and aliases,
// only concerns kubectl's commands.
//
// The file is found as in kubectl: $KUBERC, which may be "off", or else ~/.kube/kuberc.
// KUBECTL_KUBERC=false disables it. If the default file can't be read, there is only a
// warning, as in kubectl.
func (e *Env) credentialPlugins() (clientcmdapi.PluginPolicy, error) {
	if e.Getenv("KUBECTL_KUBERC") == "false" {
		return clientcmdapi.PluginPolicy{}, nil
	}
	var warnings bytes.Buffer
	preferences, err := kuberc.DefaultGetPreferences("", &warnings)
	text := strings.TrimSpace(warnings.String())
	if text != "" {
		e.Warn(text)
	}
	if err != nil {
		return clientcmdapi.PluginPolicy{}, err
	}
	if preferences == nil {
		return clientcmdapi.PluginPolicy{}, nil
	}
	policy := clientcmdapi.PluginPolicy{PolicyType: clientcmdapi.PolicyType(preferences.CredentialPluginPolicy)}
	for _, entry := range preferences.CredentialPluginAllowlist {
		policy.Allowlist = append(policy.Allowlist, clientcmdapi.AllowlistEntry(entry))
	}
	if err := exec.ValidatePluginPolicy(policy); err != nil {
		return clientcmdapi.PluginPolicy{}, fmt.Errorf("kuberc: %w", err)
	}
	return policy, nil
}

// RESTConfig returns the configuration of the selected context, for libraries that
// create their own client.
func (e *Env) RESTConfig() (*rest.Config, error) {
	policy, err := e.credentialPlugins()
	if err != nil {
		return nil, err
	}
	cfg, err := e.Flags.ToRESTConfig()
	if err != nil {
		return nil, err
	}
	return cluster.Restrict(cfg, policy), nil
}
