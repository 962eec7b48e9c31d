package remote

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/packages/report"
)

// This file converts the output of all versions of Deckhouse to the types of package report.
// Fields always have the same names and places, and lists and maps are empty instead of
// missing.

// read parses the output of a command, which is one document. It returns nil if the application
// doesn't exist.
func read(data []byte) (map[string]any, error) {
	value, err := yamlio.Decode(data, "", yamlio.Data)
	if err == nil && value == nil {
		return nil, nil //nolint:nilnil // older versions print nothing, newer ones print null
	}
	if err != nil {
		return nil, fmt.Errorf("invalid response: %w", err)
	}
	found, ok := value.(map[string]any)
	if !ok {
		return nil, fmt.Errorf("invalid response: wanted a map, found %s", object.TypeName(value))
	}
	return found, nil
}

// decode converts a value to a type. It ignores the case of keys, because an older version
// printed the names of Go fields.
func decode[T any](value any) (*T, error) {
	data, err := json.Marshal(value)
	if err != nil {
		return nil, fmt.Errorf("invalid response: %w", err)
	}
	decoder := json.NewDecoder(bytes.NewReader(data))
	decoder.UseNumber()
	into := new(T)
	err = decoder.Decode(into)
	var kind *json.UnmarshalTypeError
	if errors.As(err, &kind) { // the original message contains the value
		return nil, fmt.Errorf("invalid response: %s: wanted %s", kind.Field, kind.Type)
	}
	return into, err
}

// requireMap returns the map at a required key.
func requireMap(of map[string]any, key string) (map[string]any, error) {
	inner, ok := of[key].(map[string]any)
	if (!ok && of[key] != nil) || of == nil {
		return nil, fmt.Errorf("invalid response: wanted a map at %s, found %s", key, object.TypeName(of[key]))
	}
	if _, there := of[key]; !there {
		return nil, &shapeError{wanted: key}
	}
	return inner, nil
}

// shapeError means that an answer has none of the keys that identify its format.
type shapeError struct{ wanted string }

// Error names the expected key.
func (e *shapeError) Error() string {
	return "invalid response: wanted the key " + e.wanted
}

func orEmpty[T any](m map[string]T) map[string]T {
	if m == nil {
		return map[string]T{}
	}
	return m
}

func emptyIfNil[T any](l []T) []T {
	if l == nil {
		return []T{}
	}
	return l
}

// withStatus moves fields to "status". An older version has them next to the name.
func withStatus(of map[string]any) map[string]any {
	if _, there := of["status"]; there {
		return of
	}
	moved := maps.Clone(of)
	status := map[string]any{}
	for _, key := range []string{"version", "conditions", "tracking", "settings", "urls"} {
		if value, there := moved[key]; there {
			status[key] = value
			delete(moved, key)
		}
	}
	moved["status"] = status
	return moved
}

// definitionOf converts constraints to texts. Some versions print them as in package.yaml.
func definitionOf(definition map[string]any) map[string]any {
	requirements, ok := definition["requirements"].(map[string]any)
	if !ok {
		return definition
	}
	plain := maps.Clone(requirements)
	for key, value := range plain {
		of, ok := value.(map[string]any)
		if ok && of["constraint"] != nil && key != "modules" {
			plain[key] = of["constraint"]
		}
	}
	if modules, ok := plain["modules"].(map[string]any); ok {
		plain["modules"] = modulesOf(modules)
	}
	definition = maps.Clone(definition)
	definition["requirements"] = plain
	return definition
}

// modulesOf converts the older form of modules, a map directly in "modules", to mandatory
// modules.
func modulesOf(modules map[string]any) map[string]any {
	for key, value := range modules {
		text, ok := value.(string)
		groupKeys := []string{"mandatory", "conditional", "anyOf", "noneOf"}
		if (!ok && value != nil) || (slices.Contains(groupKeys, key) && text == "") {
			return modules
		}
	}
	if len(modules) == 0 {
		return modules
	}
	return map[string]any{"mandatory": modules}
}

func queuesOf(data []byte) (*report.Queues, error) {
	found, err := read(data)
	if err != nil {
		return nil, err
	}
	if lanes, there := found["lanes"]; there {
		return queuesOfLanes(lanes)
	}
	queues, err := requireMap(found, "queues")
	if err != nil {
		return nil, err
	}
	all, err := decode[map[string]report.Queue](queues)
	if err != nil {
		return nil, err
	}
	shown := &report.Queues{Queues: map[string]report.Queue{}}
	for name, q := range *all {
		q.Tasks = emptyIfNil(q.Tasks)
		q.Length = len(q.Tasks)
		shown.Queues[name] = q
	}
	return shown, nil
}

// snapshotsOf parses snapshots. It returns nil if the application doesn't exist.
func snapshotsOf(data []byte) (*report.Snapshots, error) {
	found, err := read(data)
	if err != nil {
		return nil, err
	}
	if found == nil {
		return nil, nil
	}
	all, err := decode[report.Snapshots](found)
	if err != nil {
		return nil, err
	}
	for _, bindings := range *all {
		for name, s := range bindings {
			s.Snapshot = emptyIfNil(s.Snapshot)
			bindings[name] = s
		}
	}
	return all, nil
}

func schedulerOf(data []byte) (*report.Scheduler, error) {
	found, err := read(data)
	if err != nil {
		return nil, err
	}
	nodes, err := requireMap(found, "nodes")
	if err != nil {
		return nil, err
	}
	all := &report.Scheduler{Nodes: map[string]report.Node{}}
	for name, value := range nodes {
		one, err := node(value)
		if err != nil {
			return nil, fmt.Errorf("node %s: %w", name, err)
		}
		all.Nodes[name] = *one
	}
	for name, one := range all.Nodes { // the newest format has only Subscriptions
		for _, other := range one.Subscriptions {
			followed, there := all.Nodes[other]
			if there && !slices.Contains(followed.Subscribers, name) {
				followed.Subscribers = sorted(followed.Subscribers, []string{name})
				all.Nodes[other] = followed
			}
		}
	}
	return all, nil
}

// olderNode has the fields of a node in older formats.
type olderNode struct {
	Status *struct {
		Enabled bool   `json:"enabled"`
		Reason  string `json:"reason"`
	} `json:"status"`
	// Followees are the nodes that this node depends on. Followers are the nodes that depend on
	// it.
	Followees []string `json:"followees"`
	Followers []string `json:"followers"`
}

func node(value any) (*report.Node, error) {
	of, ok := value.(map[string]any)
	if !ok {
		return nil, fmt.Errorf("wanted a map, found %s", object.TypeName(value))
	}
	older, err := decode[olderNode](map[string]any{
		"status":    of["status"],
		"followees": of["followees"],
		"followers": of["followers"],
	})
	if err != nil {
		return nil, err
	}
	n, err := decode[report.Node](of)
	if err != nil {
		return nil, err
	}
	if older.Status != nil {
		n.Decision = report.Decision{Kind: "forbid", Message: older.Status.Reason}
		if older.Status.Enabled {
			n.Decision.Kind = "enable"
		}
	}
	n.Decision.Kind = strings.ToLower(n.Decision.Kind)
	converged, newest := of["converged"].(bool)
	if newest && n.State == "" {
		n.State = stateOf(converged, of["gate"] == true)
	}
	if _, there := of["effectiveOrder"]; !there {
		n.EffectiveOrder = n.Order
	}
	n.Subscriptions = sorted(n.Subscriptions, older.Followees)
	n.Subscribers = sorted(n.Subscribers, older.Followers)
	n.Dependencies = orEmpty(n.Dependencies)
	return n, nil
}

// stateOf returns the state of a node in the newest format. A node that hasn't converged runs
// as soon as the nodes before it allow that.
func stateOf(converged, gate bool) string {
	switch {
	case converged:
		return "idle"
	case gate:
		return "active"
	}
	return "scheduled"
}

func sorted(newer, older []string) []string {
	all := emptyIfNil(slices.Concat(newer, older))
	slices.Sort(all)
	return all
}
