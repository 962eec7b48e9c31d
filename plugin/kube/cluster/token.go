package cluster

import (
	"net/http"
	"os"
	"strings"
	"sync"

	"k8s.io/cli-runtime/pkg/genericclioptions"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"
)

// freshToken reads the token again when the server has refused it. client-go reads a token file
// once a minute, and a kubeconfig only at the start.
type freshToken struct {
	next http.RoundTripper
	// read returns the current token, or "" if there is no token.
	read func() (string, error)

	mu sync.Mutex
	// fresh is sent instead of the header stale.
	stale, fresh string
}

// renewToken makes the clients of a config use the new token after a rotation.
func renewToken(cfg *rest.Config, getter genericclioptions.RESTClientGetter) {
	file := cfg.BearerTokenFile
	token := cfg.BearerToken
	server := cfg.Host
	read := func() (string, error) {
		text, err := os.ReadFile(file)
		return strings.TrimSpace(string(text)), err
	}
	if file == "" {
		if token == "" {
			return
		}
		read = func() (string, error) { return tokenInKubeconfig(getter, token, server) }
	}
	cfg.Wrap(func(next http.RoundTripper) http.RoundTripper { return &freshToken{next: next, read: read} })
}

// tokenInKubeconfig returns the current token of the user who had the original token. That user
// must still belong to the same server, since the file may have been replaced by that of another
// cluster.
func tokenInKubeconfig(getter genericclioptions.RESTClientGetter, first, server string) (string, error) {
	loader := getter.ToRawKubeConfigLoader()
	before, err := loader.RawConfig()
	if err != nil {
		return "", err
	}
	now, err := loader.ConfigAccess().GetStartingConfig()
	if err != nil {
		return "", err
	}
	for _, c := range now.Contexts {
		was := before.AuthInfos[c.AuthInfo]
		is := now.AuthInfos[c.AuthInfo]
		at := now.Clusters[c.Cluster]
		if was != nil && is != nil && at != nil && was.Token == first && is.Token != first && at.Server == server {
			return is.Token, nil
		}
	}
	return "", nil
}

// RoundTrip sends a request with the newest token. The caller repeats a refused request.
func (f *freshToken) RoundTrip(req *http.Request) (*http.Response, error) {
	given := req.Header.Get("Authorization")
	f.mu.Lock()
	if f.fresh != "" && given == f.stale {
		req = req.Clone(req.Context())
		req.Header.Set("Authorization", f.fresh)
	}
	f.mu.Unlock()
	resp, err := f.next.RoundTrip(req)
	if err == nil && resp.StatusCode == http.StatusUnauthorized {
		f.replace(given)
	}
	return resp, err
}

func (f *freshToken) replace(stale string) {
	f.mu.Lock()
	defer f.mu.Unlock()
	token, err := f.read()
	switch {
	case err != nil: // its text may quote the file
		klog.V(2).InfoS("the token file can't be reloaded")
	case token != "":
		f.stale = stale
		f.fresh = "Bearer " + token
	}
}

// WrappedRoundTripper gives client-go access to the wrapped transport.
func (f *freshToken) WrappedRoundTripper() http.RoundTripper { return f.next }
