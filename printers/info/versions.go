package info

import (
	"fmt"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/plan"
	"github.com/kubectl-tazuna/kubectl-tazuna/printers"
)

// VersionsKind is the kind of the result of version.
const VersionsKind = "Versions"

// ClientVersion describes this program.
type ClientVersion struct {
	// Version is the release. It is "dev" for other builds.
	Version string `json:"version"`
	Go      string `json:"go"`
	// Platform is the operating system and the architecture: linux/amd64.
	Platform string `json:"platform"`
	// Kubernetes is the Kubernetes version of the client libraries. It is empty if the
	// build doesn't contain it.
	Kubernetes string `json:"kubernetes,omitempty"`
}

// ServerVersion describes the API server.
type ServerVersion struct {
	// Version is the Kubernetes version, including a vendor's suffix.
	Version  string `json:"version"`
	Platform string `json:"platform,omitempty"`
}

// ControllerVersion describes the packages controller of the cluster.
type ControllerVersion struct {
	// Version is the version of the controller's program. It may be empty.
	Version string `json:"version,omitempty"`
	// Namespace contains the controller's Lease. The controller runs there too, unless
	// it runs outside of the cluster.
	Namespace string `json:"namespace"`
	// Holder is the name of the controller: its host or Pod, and a random part.
	Holder string `json:"holder"`
	// Renewed is the time of the Lease's last renewal, in RFC 3339 format.
	Renewed string `json:"renewed,omitempty"`
}

// Versions is the result of version.
type Versions struct {
	APIVersion string        `json:"apiVersion"`
	Kind       string        `json:"kind"`
	Client     ClientVersion `json:"client"`
	// Server is nil if no server was asked or none has answered.
	Server *ServerVersion `json:"server,omitempty"`
	// Controller is nil if none was found or the user may not read its Lease.
	Controller *ControllerVersion `json:"controller,omitempty"`
	// Skew is a warning if the server's version is outside the supported range.
	Skew string `json:"skew,omitempty"`
}

// NewVersions creates a result with the client's version.
func NewVersions(client ClientVersion) *Versions {
	return &Versions{APIVersion: plan.APIVersion, Kind: VersionsKind, Client: client}
}

// Print prints one line for each version.
func (v *Versions) Print(o printers.Options) error {
	p := printers.NewPrinter(o)
	kubernetes := ""
	if v.Client.Kubernetes != "" {
		kubernetes = ", for Kubernetes " + v.Client.Kubernetes
	}
	p.Line(fmt.Sprintf("kubectl-tazuna %s (%s, %s%s)", v.Client.Version, v.Client.Go, v.Client.Platform, kubernetes))
	if v.Server != nil {
		platform := ""
		if v.Server.Platform != "" {
			platform = " (" + v.Server.Platform + ")"
		}
		p.Line("server " + printers.CleanCell(v.Server.Version+platform))
	}
	c := v.Controller
	if c != nil {
		version := c.Version
		if version == "" {
			version = "version unknown"
		}
		p.Line("packages controller " + printers.CleanCell(fmt.Sprintf("%s (namespace %s, %s, last seen %s)",
			version, c.Namespace, c.Holder, c.Renewed)))
	}
	return p.Flush()
}
