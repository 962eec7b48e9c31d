package builder

import (
	"context"
	"encoding/base64"
	"fmt"
	"slices"
	"strings"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/kube/rules"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/chart"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/override"
	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/source/builder/secretsource"
)

// EmptyError reports a manifest that built no objects although it has to.
type EmptyError struct {
	// Manifest is the name of the manifest, Path its path.
	Manifest, Path string
	// Reason describes where Build looked for objects. It may be empty.
	Reason string
	hint   string
}

// Error names the manifest and the flag that allows an empty one.
func (e *EmptyError) Error() string {
	text := fmt.Sprintf("%s has no objects", describeManifest(e.Manifest, e.Path))
	if e.Reason != "" {
		text += ": " + e.Reason
	}
	return text + ". If that is intended, use --allow-empty" + e.hint
}

// content is what one source provides: objects, kapp rules, releases and text.
type content struct {
	object.Set
	// rules is the kapp configuration found among the objects.
	rules    rules.Config
	releases []Release
	// text and alwaysSync have the meaning of the fields in Result.
	text       string
	alwaysSync bool
	secrets    *mask.Secrets
	emptyFiles []string
	// values are those that the templates saw. Only the content of one release has them.
	values map[string]any
	// otherContexts and isIncomplete have the meaning of the fields in Result.
	otherContexts []Release
	isIncomplete  bool
}

// add appends the content of another source.
func (c *content) add(other content) {
	c.Objects = append(c.Objects, other.Objects...)
	c.Warnings = append(c.Warnings, other.Warnings...)
	c.releases = append(c.releases, other.releases...)
	c.otherContexts = append(c.otherContexts, other.otherContexts...)
	c.rules = c.rules.With(other.rules)
	c.text += other.text
	c.isIncomplete = c.isIncomplete || other.isIncomplete
	c.secrets = c.secrets.With(other.secrets)
	c.emptyFiles = append(c.emptyFiles, other.emptyFiles...)
}

// isEmpty reports whether there is nothing to apply.
func (c content) isEmpty() bool {
	others := 0
	for _, r := range c.releases {
		others += len(r.Hooks) + len(r.InstallOnly)
	}
	hasRules := len(c.rules.Rules())+len(c.rules.ByHandManagers) > 0
	return len(c.Objects) == 0 && !hasRules && c.text == "" && others == 0
}

// Build builds one manifest. It needs no cluster. Objects keep the namespaces that are
// written in the files until Finish. The error lists every fault of the manifest. There
// is no partial result.
func (b Builder) Build(ctx context.Context, m Manifest) (Result, error) {
	if err := ctx.Err(); err != nil {
		return Result{}, err
	}
	t, known := typeNamed(m.Type)
	if !known {
		return Result{}, fmt.Errorf("manifest %s has the unknown type %s; known: %s",
			m.Name, m.Type, strings.Join(typeNames(), ", "))
	}
	b.collected = &collected{unused: map[override.Item]chart.UnusedKey{}}
	b.secretGenerators = &secretGenerators{}
	set, err := t.build(ctx, b, m)
	var skipped []object.Object
	if !t.followsHelm {
		skipped = set.dropSkipped()
	}
	if b.HelmUpgrade == nil { // Helm applies the hooks of other tools
		set.dropOtherEvents()
	}
	if err == nil {
		err = b.overrideImages(&set)
	}
	if err != nil {
		return Result{}, fmt.Errorf("build %s: %w%s",
			describeManifest(m.Name, m.Path), markUnavailable(b.withoutSecrets(err), IsUnavailable(err)), valuesHint(m))
	}
	if set.isEmpty() && !m.AllowEmpty && !b.hasUnreadFiles() && !set.isIncomplete {
		return Result{}, &EmptyError{Manifest: m.Name, Path: m.Path, Reason: b.emptyReason(m), hint: valuesHint(m)}
	}
	if set.isEmpty() && !set.isIncomplete { // the caller allows that
		set.emptyFiles = nil
	}
	for i := range set.releases {
		set.releases[i].RunNamespace = b.Namespace
	}
	return Result{
		Manifest:         m.Name,
		DefaultNamespace: m.DefaultNamespace,
		EmptyFiles:       set.emptyFiles,
		EmptyValues:      b.collected.empty,
		Objects:          set.Objects,
		Skipped:          skipped,
		Warnings:         set.Warnings,
		Rules:            set.rules,
		Overrides:        append(b.collected.matched, b.Overrides.Vars.Items()...),
		ReplacedImages:   b.collected.replacedImages,
		UnusedOverrides:  b.collected.unused,
		HasCharts:        b.collected.hasCharts,
		IsIncomplete:     set.isIncomplete,
		SecretFiles:      b.collected.secretFiles,
		SecretGenerators: b.secretGenerators.all,
		Releases:         set.releases,
		OtherContexts:    set.otherContexts,
		Text:             set.text,
		AlwaysSync:       set.alwaysSync,
		Secrets:          b.findSecrets(set),
	}, nil
}

// describeManifest returns the name of a manifest for messages.
func describeManifest(name, path string) string {
	path = mask.BareURL(path)
	switch {
	case name == "":
		return path
	case path == "" || path == name:
		return "manifest " + name
	}
	return fmt.Sprintf("manifest %s (%s)", name, path)
}

func typeNames() []string {
	var names []string
	for _, t := range Types() {
		names = append(names, t.Name)
	}
	return names
}

// skips reports whether MaySkip leaves out a source, which tells whether its text has a word. Rules apply to all
// manifests. Encrypted values, and variables that go into a Secret, must be masked in all of them.
func (b Builder) skips(mentions func(word string) bool) bool {
	if !b.MaySkip {
		return false
	}
	words := []string{rules.KappGroup, secretsource.EncryptedMark}
	for _, value := range b.Overrides.Vars {
		words = append(words, value, base64.StdEncoding.EncodeToString([]byte(value))) // as in the data of a Secret
	}
	return !slices.ContainsFunc(words, mentions)
}
