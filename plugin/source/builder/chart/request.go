package chart

import (
	"context"
	"fmt"
	"regexp"
	"slices"
)

// Request holds all input of a render except the chart.
type Request struct {
	Release      Release
	Values       map[string]any // override the chart's own values; never changed
	Capabilities Capabilities
	// Defaults replace the chart's own values, unless they are nil.
	Defaults map[string]any
	// Roots are additional top-level names next to .Values, for the chart and its
	// sub-charts. {"Platform": …} becomes .Platform. Names that the engine defines are
	// refused.
	Roots map[string]any
	// Lookup answers the template function lookup. If it is nil, there is no cluster
	// and every answer is empty. Result.Lookups lists the lookups.
	Lookup LookupFunc `cbor:"-"` // package apart forwards lookups itself
	// Strict fails on a missing value, instead of printing nothing (Helm's
	// missingkey=error).
	Strict bool
	// SkipSchema skips the validation against values.schema.json.
	SkipSchema bool
	// SkipCRDs leaves out the objects in crds/.
	SkipCRDs bool
	// StrictKeys refuses output with duplicate keys. Otherwise the last value counts,
	// as with Helm, and there is a warning.
	StrictKeys bool
	// Sample replaces random values and the time with constants. Never apply such a result.
	Sample Sample
	// Pins replaces the results of single calls of random functions.
	Pins Pins
	// LongNames accepts release names with dots and with more than 53 characters, which
	// is Helm's limit.
	LongNames bool
	// DebugFunctions adds Nelm's functions dump_debug, printf_debug, include_debug and tpl_debug.
	DebugFunctions bool
	// Debug receives their output. It may be nil.
	Debug DebugFunc `cbor:"-"` // package apart discards the output
}

// Release holds the values that templates read from .Release.
type Release struct {
	Name      string // at most 53 characters, unless Request.LongNames is set
	Namespace string // not added to objects that have no namespace
	Revision  int    // counted from 1; 0 means 1
	Upgrade   bool   // sets .Release.IsUpgrade instead of .Release.IsInstall
}

// Capabilities holds the values that templates read from .Capabilities.
type Capabilities struct {
	// KubeVersion is the version of the cluster, including a vendor's suffix
	// ("v1.36.3-gke.100"). "" means DefaultKubeVersion.
	KubeVersion string
	// Major and Minor are as the server reports them, such as "34+". They only count with IsLiteral.
	Major, Minor string
	// IsLiteral passes the server's version to the chart unchanged, as helm upgrade does. Otherwise it is parsed, as
	// for helm template --kube-version.
	IsLiteral bool
	// APIVersions are the APIs that the cluster serves, such as "apps/v1" and
	// "apps/v1/Deployment". nil means Helm's default list.
	APIVersions []string
	// More are APIs besides APIVersions.
	More []string
	// Unread are API groups that the cluster has and whose kinds it can't list. Charts
	// see them as not served.
	Unread []string
}

// DefaultKubeVersion is the Kubernetes version that charts see without a cluster. It is
// the version of the Kubernetes libraries in this program.
const DefaultKubeVersion = "v1.38.0"

// LookupFunc reads an object from the cluster. An empty name reads the list of objects
// in the namespace, or in all namespaces if the namespace is empty too. A missing
// object is an empty map, not an error.
type LookupFunc func(ctx context.Context, apiVersion, kind, namespace, name string) (map[string]any, error)

// Lookup describes one call of the template function lookup.
type Lookup struct {
	APIVersion, Kind, Namespace, Name string
}

// maxNameLength is Helm's limit. Charts append suffixes to the release name, and the
// name of a Service has at most 63 characters.
const maxNameLength = 53

var (
	releaseName = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$`)
	rootName    = regexp.MustCompile(`^[A-Z][A-Za-z0-9]*$`)
	// engineRoots are the top-level names that the engine defines.
	engineRoots = []string{"Capabilities", "Chart", "Files", "Release", "Subcharts", "Template", "Values"}
)

// check refuses invalid requests early, with clearer errors than Helm's.
func (r Request) check() error {
	name := r.Release.Name
	switch {
	case name == "":
		return fmt.Errorf("the release has no name")
	case len(name) > maxNameLength && !r.LongNames:
		return fmt.Errorf("release name %q has %d characters, wanted at most %d", name, len(name), maxNameLength)
	case !releaseName.MatchString(name):
		return fmt.Errorf("release name %q: wanted lower-case letters, digits, '-' and '.', with a letter or digit at both ends", name)
	}
	for root := range r.Roots {
		if slices.Contains(engineRoots, root) {
			return fmt.Errorf("root .%s is reserved by the template engine", root)
		}
		if !rootName.MatchString(root) {
			return fmt.Errorf("root %q: wanted a name that begins with a capital letter", root)
		}
	}
	return nil
}
