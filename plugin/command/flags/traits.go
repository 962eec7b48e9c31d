package flags

import (
	"slices"
	"strings"

	"github.com/spf13/pflag"
)

// Group is the title of a section in the help.
type Group string

// The groups of flags.
const (
	Common     Group = "Common flags"
	Input      Group = "Input"
	Selection  Group = "Selection"
	Changes    Group = "Changes"
	Deletion   Group = "Deletion"
	Controller Group = "Controller"
	Webhook    Group = "Webhook"
	Hooks      Group = "Hooks and templates"
	Registry   Group = "Registry"
	Waiting    Group = "Waiting"
	Output     Group = "Output"
	// Hidden is for a flag that is accepted, but missing in the help and in completion.
	Hidden Group = "Hidden"
)

// ListGroups returns the visible groups in the order of the help.
func ListGroups() []Group {
	return []Group{Common, Input, Selection, Changes, Deletion, Controller, Webhook, Hooks, Registry, Waiting, Output}
}

// Trait is a fact about a flag.
type Trait string

// The traits that say whether plan --save stores a flag for apply --plan.
const (
	// SavedInPlan is stored. apply --plan refuses another value.
	SavedInPlan Trait = "saved in a plan"
	// DefaultFromPlan is stored, but apply --plan accepts another value.
	DefaultFromPlan Trait = "default from a plan"
	// NotInPlan doesn't change the plan, or its value may be secret.
	NotInPlan Trait = "not in a plan"
)

// The traits that say whether a flag also applies while objects are restored or compared with an earlier revision.
// The user sees no diff of these steps.
const (
	KeptInUndo Trait = "kept in an undo"
	NotInUndo  Trait = "not in an undo"
)

// DependsOnManifests marks a flag that selects manifests, or that changes only some. A command for the manifests without
// obstacles doesn't repeat it as it is.
const DependsOnManifests Trait = "depends on the manifests"

// The traits of flags that can't be used with another flag.
const (
	NotWithEnvironments Trait = "not with --environments"
	NotWithHelm         Trait = "not with --from helm"
	NotInHelmDiff       Trait = "not with diff --from helm"
)

const (
	groupAnnotation  = "tazuna/group"
	traitsAnnotation = "tazuna/traits"
	shortHelpPrefix  = "short help: "
	briefPrefix      = "briefly: "
)

// InShortHelp returns the trait of a flag that the short help of these commands shows.
func InShortHelp(commands ...string) Trait {
	return Trait(shortHelpPrefix + strings.Join(commands, " "))
}

// Briefly returns the trait of a flag that has a shorter text in the short help.
func Briefly(text string) Trait { return Trait(briefPrefix + text) }

// Declare stores the facts about a flag. Set calls it, so it is only needed for the flags of a library.
func Declare(f *pflag.Flag, group Group, traits ...Trait) {
	if f.Annotations == nil {
		f.Annotations = map[string][]string{}
	}
	f.Annotations[groupAnnotation] = []string{string(group)}
	for _, trait := range traits {
		f.Annotations[traitsAnnotation] = append(f.Annotations[traitsAnnotation], string(trait))
	}
	f.Hidden = f.Hidden || group == Hidden
}

// FindGroup returns "" for a flag without a declaration.
func FindGroup(f *pflag.Flag) Group { return Group(strings.Join(f.Annotations[groupAnnotation], "")) }

// Has reports whether a flag has any of the traits.
func Has(f *pflag.Flag, traits ...Trait) bool {
	return slices.ContainsFunc(f.Annotations[traitsAnnotation], func(own string) bool {
		return slices.Contains(traits, Trait(own))
	})
}

// IsSaved reports whether a saved plan stores a flag.
func IsSaved(f *pflag.Flag) bool { return Has(f, SavedInPlan, DefaultFromPlan) }

// IsInShortHelp reports whether the short help of a command shows a flag.
func IsInShortHelp(f *pflag.Flag, command string) bool {
	return slices.ContainsFunc(f.Annotations[traitsAnnotation], func(own string) bool {
		commands, isShortHelp := strings.CutPrefix(own, shortHelpPrefix)
		return isShortHelp && slices.Contains(strings.Fields(commands), command)
	})
}

// Shorten returns a flag as the short help shows it.
func Shorten(f *pflag.Flag) *pflag.Flag {
	short := *f
	for _, trait := range f.Annotations[traitsAnnotation] {
		if text, isBrief := strings.CutPrefix(trait, briefPrefix); isBrief {
			short.Usage = text
		}
	}
	return &short
}
