package rules

import (
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"slices"
	"strings"
	"sync"

	"github.com/Masterminds/semver/v3"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object/yamlio"
)

// These fields identify kapp configuration in a document or a ConfigMap.
const (
	APIVersion = "kapp.k14s.io/v1alpha1"
	Kind       = "Config"
	// ConfigLabel marks ConfigMaps with configuration in the data key ConfigKey. Its value doesn't
	// matter. These ConfigMaps are also applied.
	ConfigLabel = "kapp.k14s.io/config"
	ConfigKey   = "config.yml"
	// Version is the newest version of kapp whose configuration this package can read.
	// minimumRequiredVersion is compared with it.
	Version = "0.64.0"
)

// Config has the rules of kapp configuration. They define which fields belong to the cluster, which
// values are hidden, in which order objects change, and when objects are ready. The zero value has
// no rules.
//
// With joins the rules of several documents. The default rules come first, and no rule replaces
// them. A Config doesn't change after it was read.
type Config struct {
	// MinimumRequiredVersion is the oldest version of kapp that supports the rules; empty if the
	// author named none.
	MinimumRequiredVersion string
	// RebaseRules are applied in order, each to the result of the previous one.
	RebaseRules []RebaseRule
	// LastAppliedExclusions (diffAgainstLastAppliedFieldExclusionRules) select fields that are
	// compared with the last-applied object instead of the live one. So a change by the cluster
	// doesn't count as a difference.
	LastAppliedExclusions []FieldRule
	// ExistingExclusions (diffAgainstExistingFieldExclusionRules) select fields that the cluster
	// decides once an object exists. New objects get them from the files.
	ExistingExclusions []FieldRule
	// InjectionRules select lists to which platforms add items, and placeholders that they replace.
	InjectionRules []FieldRule
	// MaskRules (diffMaskRules) hide the values at their path.
	MaskRules []FieldRule
	// OwnershipLabelRules and LabelScopingRules have no effect, since labels of Pods and selectors
	// are never changed. Notes reports them.
	OwnershipLabelRules []FieldRule
	LabelScopingRules   []LabelScopingRule
	// TemplateRules define which fields refer to versioned objects.
	TemplateRules []TemplateRule
	// WaitRules define when an object is ready. The first matching rule decides.
	WaitRules []WaitRule
	// ChangeGroupBindings add objects to groups, and ChangeRuleBindings order objects relative to
	// groups. If rules contradict each other, the later one wins.
	ChangeGroupBindings []ChangeGroupBinding
	ChangeRuleBindings  []ChangeRuleBinding
	// AdditionalLabels are set on every object, only in its own metadata.
	AdditionalLabels map[string]string
	// PreflightRules name checks before the first write. They have no effect. Notes reports them.
	PreflightRules []PreflightRule
	// ByHandManagers adds (true) and removes (false) names of people's tools, see IsByHand.
	ByHandManagers map[string]bool

	// digest computes the Digest once for all copies; nil for a Config that wasn't read.
	digest func() string
}

// With returns the rules of c followed by those of more. If both name a label or a manager, more
// wins. The higher minimum version is kept.
func (c Config) With(more Config) Config {
	out := Config{
		MinimumRequiredVersion: newerVersion(c.MinimumRequiredVersion, more.MinimumRequiredVersion),
		RebaseRules:            slices.Concat(c.RebaseRules, more.RebaseRules),
		LastAppliedExclusions:  slices.Concat(c.LastAppliedExclusions, more.LastAppliedExclusions),
		ExistingExclusions:     slices.Concat(c.ExistingExclusions, more.ExistingExclusions),
		InjectionRules:         slices.Concat(c.InjectionRules, more.InjectionRules),
		MaskRules:              slices.Concat(c.MaskRules, more.MaskRules),
		OwnershipLabelRules:    slices.Concat(c.OwnershipLabelRules, more.OwnershipLabelRules),
		LabelScopingRules:      slices.Concat(c.LabelScopingRules, more.LabelScopingRules),
		TemplateRules:          slices.Concat(c.TemplateRules, more.TemplateRules),
		WaitRules:              slices.Concat(c.WaitRules, more.WaitRules),
		ChangeGroupBindings:    slices.Concat(c.ChangeGroupBindings, more.ChangeGroupBindings),
		ChangeRuleBindings:     slices.Concat(c.ChangeRuleBindings, more.ChangeRuleBindings),
		PreflightRules:         slices.Concat(c.PreflightRules, more.PreflightRules),
		AdditionalLabels:       joinMaps(c.AdditionalLabels, more.AdditionalLabels),
		ByHandManagers:         joinMaps(c.ByHandManagers, more.ByHandManagers),
	}
	out.digest = sync.OnceValue(out.fingerprint)
	return out
}

// joinMaps returns the entries of both maps, or nil. An entry of b wins.
func joinMaps[V any](a, b map[string]V) map[string]V {
	if len(a)+len(b) == 0 {
		return nil
	}
	out := map[string]V{}
	maps.Copy(out, a)
	maps.Copy(out, b)
	return out
}

// newerVersion returns the higher of two valid versions. An empty version is the lowest.
func newerVersion(a, b string) string {
	va, errA := semver.NewVersion(a)
	vb, errB := semver.NewVersion(b)
	if errB != nil || (errA == nil && vb.LessThan(va)) {
		return a
	}
	return b
}

// Rules returns all rules that select objects. Preflight rules don't.
func (c Config) Rules() []Rule {
	var all []Rule
	for _, r := range c.RebaseRules {
		all = append(all, Rule{r.At, r.Matchers})
	}
	for _, list := range [][]FieldRule{c.LastAppliedExclusions, c.ExistingExclusions, c.InjectionRules, c.MaskRules, c.OwnershipLabelRules} {
		for _, r := range list {
			all = append(all, Rule{r.At, r.Matchers})
		}
	}
	for _, r := range c.LabelScopingRules {
		all = append(all, Rule{r.At, r.Matchers})
	}
	for _, r := range c.TemplateRules {
		all = append(all, Rule{r.At, r.Matchers})
	}
	for _, r := range c.WaitRules {
		all = append(all, Rule{r.At, r.Matchers})
	}
	for _, r := range c.ChangeGroupBindings {
		all = append(all, Rule{r.At, r.Matchers})
	}
	for _, r := range c.ChangeRuleBindings {
		all = append(all, Rule{r.At, r.Matchers})
	}
	return all
}

// Notes returns a line for each kind of rule in the configuration that has no effect here but has
// one in kapp.
func (c Config) Notes() []string {
	const never = "labels of Pods and selectors are never altered"
	var notes []string
	if len(c.OwnershipLabelRules) > 0 {
		notes = append(notes, c.OwnershipLabelRules[0].At.String()+": ownershipLabelRules have no effect: "+never)
	}
	if len(c.LabelScopingRules) > 0 {
		notes = append(notes, c.LabelScopingRules[0].At.String()+": labelScopingRules have no effect: "+never)
	}
	if len(c.PreflightRules) > 0 {
		notes = append(notes, c.PreflightRules[0].At.String()+": preflightRules have no effect: the only checks are the requests of the plan to the server")
	}
	return notes
}

// Digest returns a hash of the rules, without the places where they are written. A cached result
// that depends on the rules is stored with it. Repeated calls are cheap.
func (c Config) Digest() string {
	if c.digest == nil {
		return c.fingerprint()
	}
	return c.digest()
}

func (c Config) fingerprint() string {
	sum := sha256.Sum256(c.Encode())
	return hex.EncodeToString(sum[:16])
}

// minimumVersion reads the version of kapp that the rules need.
func (r *reader) minimumVersion(n *yamlio.Node, at string) string {
	text := r.Text(n, at)
	if text == "" {
		return ""
	}
	version, err := semver.NewVersion(text)
	switch {
	case strings.HasPrefix(text, "v"):
		r.Found(n, at, "wanted a version without the letter v, such as 0.23.0, found %q", text)
	case err != nil:
		r.Found(n, at, "wanted a version such as 0.23.0, found %q", text)
	case version.GreaterThan(semver.MustParse(Version)):
		r.Found(n, at, "these rules need kapp %s or newer, but only rules up to kapp %s are supported", text, Version)
	}
	return text
}
