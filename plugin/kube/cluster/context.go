package cluster

import (
	"context"
	"errors"
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/version"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// ContextInfo describes the context that the kubeconfig and the flags select.
type ContextInfo struct {
	// Context, Cluster and User are names in the kubeconfig. They are empty in a Pod.
	Context, Cluster, User string
	// Server is the address of the API server, without a login.
	Server string
}

// Namespace returns the namespace for objects that have none: the value of -n, the
// namespace of the kubeconfig's context, or "default". explicit is set if the value is
// from -n.
func (c *Client) Namespace() (namespace string, explicit bool) {
	namespace, explicit, err := c.getter.ToRawKubeConfigLoader().Namespace()
	if err != nil || namespace == "" {
		// Connect has already read this kubeconfig successfully, so the only remaining
		// error is a missing namespace.
		return "default", false
	}
	return namespace, explicit
}

// HasNamespace reports whether Namespace returns a chosen value, and not "default" for the lack of one.
func (c *Client) HasNamespace() bool {
	namespace, explicit := c.Namespace()
	if explicit || namespace != "default" {
		return true
	}
	raw, err := c.getter.ToRawKubeConfigLoader().RawConfig()
	if err != nil {
		return false
	}
	selected := raw.Contexts[c.Context().Context]
	return selected != nil && selected.Namespace != ""
}

// Context returns the selected context, including the effect of flags.
func (c *Client) Context() ContextInfo {
	info := ContextInfo{Server: mask.BareURL(c.base.String())}
	raw, err := c.getter.ToRawKubeConfigLoader().RawConfig()
	if err != nil {
		return info
	}
	info.Context = raw.CurrentContext
	// The raw kubeconfig doesn't contain the overrides, so they are read from the
	// flags.
	flags, _ := c.getter.(*genericclioptions.ConfigFlags)
	if flags != nil && flags.Context != nil && *flags.Context != "" {
		info.Context = *flags.Context
	}
	ctx := raw.Contexts[info.Context]
	if ctx != nil {
		info.Cluster = ctx.Cluster
		info.User = ctx.AuthInfo
	}
	if flags != nil && flags.ClusterName != nil && *flags.ClusterName != "" {
		info.Cluster = *flags.ClusterName
	}
	if flags != nil && flags.AuthInfoName != nil && *flags.AuthInfoName != "" {
		info.User = *flags.AuthInfoName
	}
	return info
}

// OverridingFlag returns the flag that makes requests go to another server than the
// context's server, or "".
func (c *Client) OverridingFlag() string {
	flags, _ := c.getter.(*genericclioptions.ConfigFlags)
	raw, err := c.getter.ToRawKubeConfigLoader().RawConfig()
	if flags == nil || err != nil {
		return ""
	}
	inUse := raw.Contexts[c.Context().Context]
	if inUse == nil || raw.Clusters[inUse.Cluster] == nil {
		return ""
	}
	if strings.TrimSuffix(raw.Clusters[inUse.Cluster].Server, "/") == strings.TrimSuffix(c.base.String(), "/") {
		return ""
	}
	switch {
	case text(flags.APIServer) != "":
		return "--server"
	case text(flags.ClusterName) != "":
		return "--cluster"
	}
	return ""
}

// defaultServer is the address that kubectl uses if no server is configured.
const defaultServer = "http://localhost:8080"

// IsDefaultServerDown reports whether a message is about a failed connection to that address.
func IsDefaultServerDown(message string) bool {
	return strings.Contains(message, "dial tcp") && strings.Contains(message, ":8080: ")
}

// IsConfigured reports whether a kubeconfig, a flag or the environment of a Pod names a
// server. Otherwise requests go to port 8080 of this machine, as with kubectl.
func (c *Client) IsConfigured() bool {
	flags, _ := c.getter.(*genericclioptions.ConfigFlags)
	if flags != nil && text(flags.APIServer) != "" {
		return true
	}
	return c.Context().Cluster != "" || strings.TrimSuffix(c.base.String(), "/") != defaultServer
}

// Identity returns a text that distinguishes users by the data in the kubeconfig and
// the flags. It contains no secrets, so two users that only differ in their token have
// the same identity.
func (c *Client) Identity() string {
	info := c.Context()
	who := []string{info.User}
	if raw, err := c.getter.ToRawKubeConfigLoader().RawConfig(); err == nil {
		a := raw.AuthInfos[info.User]
		if a != nil {
			who = append(who, a.Username, a.ClientCertificate, string(a.ClientCertificateData), a.TokenFile)
			who = append(who, impersonationParts(a.Impersonate, a.ImpersonateUID, a.ImpersonateGroups)...)
		}
	}
	flags, _ := c.getter.(*genericclioptions.ConfigFlags)
	if flags != nil {
		var groups []string
		if flags.ImpersonateGroup != nil {
			groups = *flags.ImpersonateGroup
		}
		who = append(who, impersonationParts(text(flags.Impersonate), text(flags.ImpersonateUID), groups)...)
	}
	return fmt.Sprintf("%q", who)
}

func impersonationParts(user, uid string, groups []string) []string {
	return append([]string{user, uid, fmt.Sprint(len(groups))}, groups...)
}

func text(flag *string) string {
	if flag == nil {
		return ""
	}
	return *flag
}

// ClusterUID returns the UID of the namespace kube-system, which identifies the
// cluster. It returns "" without an error if the user may not read that namespace.
func (c *Client) ClusterUID(ctx context.Context) (string, error) {
	c.once.Lock()
	defer c.once.Unlock()
	if c.once.clusterUIDset {
		return c.once.clusterUID, nil
	}
	obj, err := c.getMetadata(ctx, namespaceMapping, "", "kube-system")
	switch {
	case isWithheld(ctx, err):
	case err != nil:
		return "", err
	default:
		c.once.clusterUID = string(obj.GetUID())
	}
	c.once.clusterUIDset = true
	return c.once.clusterUID, nil
}

// ServerVersion returns the version of the API server. This request needs no
// permissions.
func (c *Client) ServerVersion(ctx context.Context) (*version.Info, error) {
	var info *version.Info
	err := c.discover(ctx, func(ctx context.Context) error {
		var err error
		info, err = c.discovery.client.ServerVersionWithContext(ctx)
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("get the version of the server %s: %w", c.base, err)
	}
	if info == nil {
		return nil, errors.New("the server returned no version")
	}
	c.lastVersion.Store(info)
	return info, nil
}

// KnownServerVersion returns the last result of ServerVersion, and only sends a request if there is none.
func (c *Client) KnownServerVersion(ctx context.Context) (*version.Info, error) {
	info := c.lastVersion.Load()
	if info != nil {
		return info, nil
	}
	return c.ServerVersion(ctx)
}
