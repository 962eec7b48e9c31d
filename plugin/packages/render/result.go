package render

import (
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/build/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/yamlio"
)

// Result is the output of rendering a package.
type Result struct {
	// Ignored names the parts of Request.Sizes that have no effect.
	Ignored   []string
	Objects   []object.Object // in Helm's installation order of kinds
	Hooks     []chart.Hook    // sorted by template; HooksAt sorts them by execution
	Endpoints []Endpoint
	Warnings  []object.Warning
	Lookups   []chart.Lookup // lookups of the templates
	// Secrets are the values that the templates have read from Secrets.
	Secrets []string
}

func newResult(rendered *chart.Result, labels map[string]string) (*Result, error) {
	r := &Result{
		Objects: rendered.Objects, Hooks: rendered.Hooks, Warnings: rendered.Warnings, Lookups: rendered.Lookups,
	}
	if err := r.distinct(); err != nil {
		return nil, err
	}
	for _, o := range r.All() {
		if err := label(o, labels); err != nil {
			return nil, err
		}
	}
	r.Endpoints = Endpoints(r.Objects)
	return r, nil
}

// All returns the objects, followed by the hooks.
func (r *Result) All() []object.Object {
	all := append([]object.Object{}, r.Objects...)
	for _, h := range r.Hooks {
		all = append(all, h.Object)
	}
	return all
}

// HooksAt returns the hooks for an event, in the order of their execution.
func (r *Result) HooksAt(e chart.Event) []chart.Hook {
	return (&chart.Result{Hooks: r.Hooks}).HooksAt(e)
}

// distinct returns an error if an object occurs twice.
func (r *Result) distinct() error {
	seen := map[object.Ref]object.Origin{}
	var twice []string
	for _, o := range r.All() {
		if first, there := seen[o.Ref()]; there {
			twice = append(twice, fmt.Sprintf("%s is rendered twice: %s; %s", o.Ref(), first, o.Origin))
			continue
		}
		seen[o.Ref()] = o.Origin
	}
	if len(twice) > 0 {
		return fmt.Errorf("%s", strings.Join(twice, "\n"))
	}
	return nil
}

// Manifest returns the objects and hooks as a stream of YAML documents, each with the name of
// its template. It doesn't mask Secrets.
func (r *Result) Manifest() ([]byte, error) {
	var out strings.Builder
	for _, o := range r.All() {
		text, err := yamlio.Encode(o.Body)
		if err != nil {
			return nil, fmt.Errorf("write %s: %w", o.Ref(), err)
		}
		out.WriteString("---\n# Source: " + o.Origin.File + "\n")
		out.Write(text)
	}
	return []byte(out.String()), nil
}

// Digest returns a digest of the content. A release needs an upgrade if its digest has changed.
func (r *Result) Digest() (string, error) {
	manifest, err := r.Manifest()
	if err != nil {
		return "", err
	}
	sum := sha256.Sum256(manifest)
	return "sha256:" + hex.EncodeToString(sum[:]), nil
}
