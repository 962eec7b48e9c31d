package cluster

import (
	"fmt"
	"strings"

	"k8s.io/apimachinery/pkg/util/version"
)

const (
	// OldestServer is the oldest supported version of Kubernetes. The tests run on it.
	OldestServer = "1.29"
	// maxNewerMinors is how many minor versions a server may be ahead of the client's libraries.
	maxNewerMinors = 1
)

// Skew returns a warning if the server is outside the supported range, and otherwise "".
// Both versions have the form that servers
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
	newest := version.MajorMinor(ours.Major(), ours.Minor()+maxNewerMinors)
	found := version.MajorMinor(theirs.Major(), theirs.Minor())
	if found.AtLeast(version.MustParseGeneric(OldestServer)) && newest.AtLeast(found) {
		return "", nil
	}
	return fmt.Sprintf("the server is Kubernetes %s, but this program supports %s to %s",
		found, OldestServer, newest), nil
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
