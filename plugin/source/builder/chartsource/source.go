package chartsource

import (
	"errors"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// Source identifies a chart. Exactly one of Path and Name is set.
type Source struct {
	// Path is a directory or a .tgz file. If Within is set, Path must not lead out of
	// that directory, not even through links.
	Path, Within string
	// Name is the name of the chart in Repository, oci://HOST/REPOSITORY, the URL of an archive,
	// or REPOSITORY/CHART for a repository of "helm repo add".
	Name string
	// Repository is the http or https address of a chart repository.
	Repository string
	// Version is a version or a constraint. If it is empty, the highest version that
	// isn't a pre-release is used.
	Version string
	// Username and Password are the credentials for Repository, or for the registry in
	// Name.
	Username, Password string
	// PassCredentials also sends the login to other hosts that the index of Repository names.
	PassCredentials bool
	// CAFile, Insecure and PlainHTTP are the connection settings for the server.
	CAFile              string
	Insecure, PlainHTTP bool

	// addedLogins, certFile and keyFile come from "helm repo add".
	addedLogins       []login
	certFile, keyFile string
}

// ociPrefix is the prefix of chart names in an OCI registry.
const ociPrefix = "oci://"

// IsOCI reports whether a chart name refers to an OCI registry.
func IsOCI(name string) bool { return strings.HasPrefix(name, ociPrefix) }

func isWebURL(text string) bool {
	return strings.HasPrefix(text, "http://") || strings.HasPrefix(text, "https://")
}

// String describes the chart without credentials.
func (s Source) String() string {
	name := s.Path
	if s.Name != "" {
		name = mask.BareURL(s.Name)
	}
	if s.Version != "" {
		name += " " + s.Version
	}
	if s.Repository != "" {
		name += " of " + mask.BareURL(s.Repository)
	}
	return name
}

// Check validates the source without looking for the chart.
func (s Source) Check() error {
	switch {
	case s.Path == "" && s.Name == "":
		return errors.New("wanted a path or the name of a chart, found neither")
	case s.Path != "" && s.Name != "":
		return errors.New("wanted either a path or the name of a chart, found both")
	case s.Path != "" && s.Repository != "":
		return errors.New("a repository needs a chart name, not a path")
	case (IsOCI(s.Name) || isWebURL(s.Name)) && s.Repository != "":
		return fmt.Errorf("%s is a complete reference: remove the repository", mask.BareURL(s.Name))
	case strings.HasPrefix(s.Name, "./") || strings.HasPrefix(s.Name, "../"):
		return fmt.Errorf("chart %s is a local directory: remove \"chart\", and set \"path: %[1]s\" next to \"type\"", s.Name)
	case s.Name != "" && !strings.Contains(s.Name, "/") && s.Repository == "":
		return fmt.Errorf("chart %s: wanted a repository, or %sHOST/REPOSITORY as its name", s.Name, ociPrefix)
	case s.Repository != "" && !isWebURL(s.Repository):
		return fmt.Errorf("repository %s: wanted a URL with http:// or https://", mask.BareURL(s.Repository))
	case s.PassCredentials && (s.Path != "" || IsOCI(s.Name)):
		return errors.New("passCredentials only applies to a chart repository: remove it")
	}
	return nil
}
