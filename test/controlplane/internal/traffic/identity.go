package traffic

import (
	"net/http"
	"strings"
)

// Names of the components, as they appear in user agents and field managers.
const (
	ControllerManager = "kube-controller-manager"
	Scheduler         = "kube-scheduler"
	Kubelet           = "kubelet"
	Supervisor        = "controlplane"

	apiServer = "kube-apiserver"
)

const userPrefix = "system:"

// Components lists the components that have a client certificate.
func Components() []string {
	return []string{ControllerManager, Scheduler, Kubelet, Supervisor}
}

// UserOf returns the user in a component's certificate.
func UserOf(component string) string { return userPrefix + component }

// identity distinguishes the components. They share one process and its default user agent, but
// managedFields and tests need a separate one for each.
type identity struct {
	// ownAgent is the default user agent of this process.
	ownAgent string
}

// claim returns the user in the request's certificate, and whether the request comes from the
// control plane itself. For such a request, it sets the User-Agent header that the component would
// send as a separate process.
func (i identity) claim(r *http.Request) (user string, own bool) {
	if r.TLS != nil && len(r.TLS.PeerCertificates) > 0 {
		user = r.TLS.PeerCertificates[0].Subject.CommonName
	}
	agent := r.UserAgent()
	if !strings.HasPrefix(agent, i.ownAgent) {
		return user, componentOf(user) != apiServer // a component that runs as a separate program
	}
	r.Header.Set("User-Agent", i.rename(agent, componentOf(user)))
	return user, true
}

// rename replaces the program in front of the first slash.
func (i identity) rename(agent, component string) string {
	_, rest, found := strings.Cut(agent, "/")
	if !found {
		return component
	}
	return component + "/" + rest
}

func componentOf(user string) string {
	for _, component := range Components() {
		if user == UserOf(component) {
			return component
		}
	}
	// The API server's calls to itself carry a token, not a certificate.
	return apiServer
}
