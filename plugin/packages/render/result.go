package render

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/helm"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
)

// Result is the output of rendering a package.
type Result struct {
	// Ignored names the parts of Request.Sizes that have no effect.
	Ignored   []string
	Objects   []object.Object // in Helm's installation order of kinds
	Hooks     []helm.Hook     // sorted by template; helm.HooksAt sorts them by execution
	Endpoints []Endpoint
	Warnings  []object.Warning
	Lookups   []chart.Lookup // lookups of the templates
	// UnknownAPIs are the APIs that the templates may check for, and that don't answer.
	UnknownAPIs []string
}

func newResult(rendered *chart.Result, labels map[string]string, unknownAPIs []string) (*Result, error) {
	r := &Result{
		Objects:     rendered.Objects,
		Hooks:       rendered.Hooks,
		Warnings:    rendered.Warnings,
		Lookups:     rendered.Lookups,
		UnknownAPIs: unknownAPIs,
	}
	if err := r.dropCopies(); err != nil {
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

// dropCopies keeps the first of equal objects. Different objects with one name are an error.
func (r *Result) dropCopies() error {
	seen := map[object.Ref]object.Object{}
	var errs []error
	isCopy := func(o object.Object) bool {
		first, exists := seen[o.Ref()]
		if !exists {
			seen[o.Ref()] = o
		} else if !object.Equal(first.Body, o.Body) {
			errs = append(errs, fmt.Errorf("%s is rendered twice with different content: %s; %s",
				o.Ref(), first.Origin, o.Origin))
		}
		return exists
	}
	r.Objects = slices.DeleteFunc(r.Objects, isCopy)
	r.Hooks = slices.DeleteFunc(r.Hooks, func(h helm.Hook) bool { return isCopy(h.Object) })
	return errors.Join(errs...)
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
