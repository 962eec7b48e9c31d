package remote

import (
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// inventory has all applications and modules in Deckhouse.
type inventory struct {
	// apps maps NAMESPACE.NAME to applications.
	apps map[string]report.Instance
	// modules lists the names of modules. Their data isn't shown.
	modules []string
	// secrets has the secrets of all applications and modules. A package that isn't loaded yet
	// uses the repository of other packages, and its own credentials aren't in the answer.
	secrets []map[string]any
	masker  mask.Masker
}

// names lists the applications, sorted.
func (h *inventory) names() []string { return slices.Sorted(maps.Keys(h.apps)) }

// holds reports whether the secrets of a package are known.
func (h *inventory) holds(name string) bool {
	_, app := h.apps[name]
	return app || slices.Contains(h.modules, name)
}

func parseHoldings(data []byte, masker mask.Masker) (*inventory, error) {
	found, err := read(data)
	if err != nil {
		return nil, err
	}
	apps, err := requireMap(found, "apps")
	if err != nil {
		return nil, err
	}
	all := &inventory{apps: map[string]report.Instance{}, secrets: secretsIn(found), masker: masker}
	if modules, ok := found["modules"].(map[string]any); ok {
		all.modules = slices.Sorted(maps.Keys(modules))
	}
	for name, value := range apps {
		one, err := instanceOf(name, value)
		if err != nil {
			return nil, fmt.Errorf("application %s: %w", name, err)
		}
		all.apps[name] = *one
	}
	return all, nil
}

// knownKeys lists the keys of an application. Each version of Deckhouse uses some of them.
var knownKeys = []string{"report", "observed", "info", "status", "definition", "repository", "values", "version"}

// instanceOf parses an application from any version of Deckhouse.
func instanceOf(name string, value any) (*report.Instance, error) {
	of, ok := value.(map[string]any)
	if !ok {
		return nil, fmt.Errorf("wanted a map, found %s", object.TypeName(value))
	}
	if !slices.ContainsFunc(knownKeys, func(key string) bool { _, there := of[key]; return there }) {
		return nil, &shapeError{wanted: strings.Join(knownKeys, " or ")}
	}
	if _, newest := of["report"]; newest {
		var err error
		of, err = fromReport(name, of)
		if err != nil {
			return nil, err
		}
	}
	if definition, ok := of["definition"].(map[string]any); ok {
		of["definition"] = definitionOf(definition)
	}
	i, err := decode[report.Instance](withStatus(of))
	if err != nil {
		return nil, err
	}
	i.Status.Tracking = trackingOf(i.Status.Tracking)
	i.Digests = orEmpty(i.Digests)
	i.Values = orEmpty(i.Values)
	i.Status.Settings = orEmpty(i.Status.Settings)
	i.Hooks = emptyIfNil(i.Hooks)
	i.Status.Conditions = emptyIfNil(i.Status.Conditions)
	i.Status.URLs = emptyIfNil(i.Status.URLs)
	return i, nil
}

// trackingKeys lists the known keys in the progress of an apply, at any depth.
var trackingKeys = []string{
	"completed", "remaining", "report", "operations", "group", "version", "kind", "name", "namespace",
	"type", "iteration", "id", "category", "status", "dependsOn",
}

// trackingOf keeps only the known keys. It is needed because report.InstanceStatus has no type
// for the progress.
func trackingOf(value any) any {
	switch v := value.(type) {
	case map[string]any:
		known := map[string]any{}
		for key, inner := range v {
			if slices.Contains(trackingKeys, key) {
				known[key] = trackingOf(inner)
			}
		}
		return known
	case []any:
		all := make([]any, len(v))
		for i, inner := range v {
			all[i] = trackingOf(inner)
		}
		return all
	}
	return value
}

// shown returns an application without secrets.
func (h *inventory) shown(i report.Instance) (*report.Instance, error) {
	cleaned, err := clean(h.newGuard().Instance(i), h)
	if err != nil {
		return nil, err
	}
	// Users search by these names.
	cleaned.Name = i.Name
	cleaned.Namespace = i.Namespace
	return cleaned, nil
}

// clean removes secrets from all texts and keys of a value. It keeps names of applications,
// because keys of queues and nodes begin with them.
func clean[T any](value T, held *inventory) (*T, error) {
	data, err := json.Marshal(value)
	if err != nil {
		return nil, fmt.Errorf("hide secrets: %w", err)
	}
	body, err := object.DecodeJSON(data)
	if err != nil {
		return nil, fmt.Errorf("hide secrets: %w", err)
	}
	scrub := held.masker.Scrubber(held.secrets...)
	names := held.names()
	return decode[T](cleanValue(body, func(text string) string {
		for _, name := range names {
			rest, found := strings.CutPrefix(text, name)
			if found && (rest == "" || rest[0] == '/') {
				return name + scrub(rest)
			}
		}
		return scrub(text)
	}))
}

func cleanValue(value any, text func(string) string) any {
	switch v := value.(type) {
	case map[string]any:
		cleaned := make(map[string]any, len(v))
		for key, inner := range v {
			cleaned[text(key)] = cleanValue(inner, text)
		}
		return cleaned
	case []any:
		cleaned := make([]any, len(v))
		for i, inner := range v {
			cleaned[i] = cleanValue(inner, text)
		}
		return cleaned
	case string:
		return text(v)
	}
	return value
}
