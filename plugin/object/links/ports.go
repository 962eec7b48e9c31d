package links

import (
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/sets"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/fields"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/kinds"
)

// readPort returns the first name or number at a path, or "".
func readPort(mapping map[string]any, path string) string {
	if parent, rest, isNested := strings.Cut(path, "."); isNested {
		return readPort(fields.MapAt(mapping, parent), rest)
	}
	for key := range strings.SplitSeq(path, "|") {
		value := mapping[key]
		if value != nil && value != "" && value != int64(0) {
			return fmt.Sprint(value)
		}
	}
	return ""
}

// ListPorts returns the names and numbers of the ports in a container, or in the spec of a Pod, Service or Gateway.
func ListPorts(spec map[string]any) sets.Set[string] {
	ports := sets.New[string]()
	for _, holder := range append(kinds.Containers(spec), spec) {
		for _, port := range append(fields.MapsAt(holder, "ports"), fields.MapsAt(holder, "listeners")...) {
			ports.Insert(readPort(port, "name"), readPort(port, "port|containerPort"))
		}
	}
	return ports.Delete("")
}

// IsNumber reports whether a port is given by its number.
func IsNumber(port string) bool { return port != "" && strings.Trim(port, "0123456789") == "" }

// MayListenOn reports whether a Pod may use a port number that its spec doesn't declare. Either it declares no
// ports at all, or it names the number.
func MayListenOn(spec map[string]any, port string) bool {
	return IsNumber(port) && (len(ListPorts(spec)) == 0 || NamesPort(spec, port))
}

// NamesPort reports whether an argument, a variable or a probe in the spec of a Pod has a number.
func NamesPort(spec map[string]any, port string) bool {
	numbers := strings.FieldsFunc(fmt.Sprint(kinds.ListArguments(spec)), func(r rune) bool {
		return r < '0' || r > '9'
	})
	return slices.Contains(numbers, port) ||
		slices.ContainsFunc(FindInPod(map[string]any{"spec": spec}), func(l Link) bool { return l.Port == port })
}
