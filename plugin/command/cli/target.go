package cli

import (
	"cmp"
	"fmt"
	"reflect"

	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/action/host"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/cluster"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/text/shell"
)

// flagsFor returns the connection flags with the defaults of an environment.
func (e *Env) flagsFor(t host.Defaults) *genericclioptions.ConfigFlags {
	if t == (host.Defaults{}) {
		return e.Flags
	}
	flags := copyFlags(e.Flags)
	if t.IgnoresFlags {
		flags = cluster.Flags()
		flags.KubeConfig = e.Flags.KubeConfig
		flags.CacheDir = e.Flags.CacheDir
		flags.Timeout = e.Flags.Timeout
	}
	flags.Context = new(cmp.Or(*flags.Context, t.Context))
	flags.Namespace = new(cmp.Or(*flags.Namespace, t.Namespace))
	return flags
}

// copyFlags returns the values of the flags without the configuration and the clients that they have
// cached. All values are exported pointers, and new versions of kubectl add more.
func copyFlags(flags *genericclioptions.ConfigFlags) *genericclioptions.ConfigFlags {
	out := cluster.Flags()
	from := reflect.ValueOf(flags).Elem()
	to := reflect.ValueOf(out).Elem()
	for i := range from.NumField() {
		field := to.Field(i)
		if field.CanSet() && field.Kind() == reflect.Pointer {
			field.Set(from.Field(i))
		}
	}
	return out
}

// namespaceFor returns the namespace for objects without one. A build without a cluster also works on
// a machine that lacks the context of the environment.
func (e *Env) namespaceFor(t host.Defaults) (string, error) {
	has, err := e.HasCluster(t)
	if t.Context != "" && !has {
		return cmp.Or(e.Namespace(), t.Namespace, "default"), err
	}
	namespace, _, err := e.flagsFor(t).ToRawKubeConfigLoader().Namespace()
	return namespace, err
}

// HasCluster reports whether a flag names a cluster, or the kubeconfig has the context of a target.
func (e *Env) HasCluster(t host.Defaults) (bool, error) {
	raw, err := e.Flags.ToRawKubeConfigLoader().RawConfig()
	switch {
	case err != nil:
		return false, fmt.Errorf("read the kubeconfig: %w", err)
	case *e.Flags.Context != "" || *e.Flags.APIServer != "":
		return true, nil
	case t.Context != "":
		return raw.Contexts[t.Context] != nil, nil
	}
	return raw.CurrentContext != "", nil
}

// Commands returns the builder for the commands in messages, without the defaults of an environment.
func (e *Env) Commands() shell.Builder { return e.commandsFor(host.Defaults{}) }

func (e *Env) commandsFor(t host.Defaults) shell.Builder {
	return shell.Builder{Program: e.Name, Flags: e.listClusterFlags(t), Spelled: &e.process().commands}
}

// listClusterFlags returns the flags that select the cluster of a target and the user. A token is secret, so it
// becomes a variable.
func (e *Env) listClusterFlags(t host.Defaults) (given []shell.Flag) {
	add := func(name string, values ...string) {
		for _, value := range values {
			if value != "" {
				given = append(given, shell.Flag{Name: name, Value: value})
			}
		}
	}
	flags := e.flagsFor(t)
	add("kubeconfig", *flags.KubeConfig)
	add("context", *flags.Context)
	add("cluster", *flags.ClusterName)
	add("server", mask.BareURL(*flags.APIServer))
	add("tls-server-name", *flags.TLSServerName)
	add("certificate-authority", *flags.CAFile)
	if *flags.Insecure {
		given = append(given, shell.Flag{Name: "insecure-skip-tls-verify"})
	}
	add("user", *flags.AuthInfoName)
	add("client-certificate", *flags.CertFile)
	add("client-key", *flags.KeyFile)
	if *flags.BearerToken != "" {
		add("token", shell.TokenVariable)
	}
	add("as", *flags.Impersonate)
	add("as-group", *flags.ImpersonateGroup...)
	add("as-uid", *flags.ImpersonateUID)
	add("as-user-extra", *flags.ImpersonateUserExtra...)
	return given
}
