package cluster

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"
)

// supportedSkew is the client-server version skew that Kubernetes supports, in minor versions.
const supportedSkew = 1

// Skew returns a warning if the versions of client and server differ more than
// Kubernetes supports, and otherwise "". Both versions have the form that servers
// return, such as v1.37.2 or v1.34.5-gke.100. Other texts are errors.
func Skew(client, server string) (string, error) {
	ours, err := minorVersion("client", client)
	if err != nil {
		return "", err
	}
	theirs, err := minorVersion("server", server)
	if err != nil {
		return "", err
	}
	apart := int(ours.Minor()) - int(theirs.Minor())
	if ours.Major() == theirs.Major() && max(apart, -apart) <= supportedSkew {
		return "", nil
	}
	return fmt.Sprintf("the server is Kubernetes %d.%d, this program is built for %d.%d: Kubernetes supports clients that are at most %d minor version older or newer",
		theirs.Major(), theirs.Minor(), ours.Major(), ours.Minor(), supportedSkew), nil
}

func minorVersion(whose, text string) (*version.Version, error) {
	v, err := version.ParseGeneric(text)
	if err != nil {
		return nil, fmt.Errorf("the %s's version: wanted one like v1.37.2, found %q", whose, text)
	}
	return v, nil
}

// ReleaseOfLibrary converts the version of a Kubernetes Go module to the version of
// Kubernetes: v0.37.2 becomes v1.37.2. Texts in another form are returned unchanged.
func ReleaseOfLibrary(module string) string {
	if rest, ok := strings.CutPrefix(module, "v0."); ok {
		return "v1." + rest
	}
	return module
}
