package failon

import "slices"

// The values that aren't the type of a finding.
const (
	// Warning names all warnings.
	Warning = "warning"
	// Drift names the changes in the cluster that a run would overwrite. It is also the type of the warning about
	// those that a person has made.
	Drift = "drift"
	// Added names the fields that people have added, and that a run keeps.
	Added = "added"
	// HiddenTag names the note that a kept image or value hides a changed one of the files.
	HiddenTag = "hidden-tag"
	// None names nothing. It clears the default and the earlier sources.
	None = "none"
)

// Class tells what a check looks at.
type Class int

const (
	// ClassGroup covers other checks. It has no exception.
	ClassGroup Class = iota
	// ClassEdit is a change made in the cluster.
	ClassEdit
	// ClassEffect is a type of effect.
	ClassEffect
	// ClassWarning is a type of remark that can be a warning.
	ClassWarning
	// ClassNote is a remark that is never a warning.
	ClassNote
)

// Stop tells which findings of a check stop a run if the user names no check.
type Stop int

// The values of Stop.
const (
	StopNever Stop = iota
	StopOnWarning
	// StopOnNote is for a check of ClassNote.
	StopOnNote
	// StopOnDanger only stops on the warnings that would make a repair worse than its cause.
	StopOnDanger
)

// check is a row of the table.
type check struct {
	name      string
	class     Class
	byDefault Stop
}

// listChecks returns the table.
func listChecks() []check {
	return []check{
		{Added, ClassEdit, StopNever},
		{Drift, ClassEdit, StopOnWarning},
		{Warning, ClassGroup, StopNever},
		{DataEffect, ClassEffect, StopOnWarning},
		{SecondWriterEffect, ClassEffect, StopOnWarning},
		{EndpointsEffect, ClassEffect, StopOnWarning},
		{MissingReferenceEffect, ClassEffect, StopOnWarning},
		{PodsRefusedEffect, ClassEffect, StopOnWarning},
		{BrokenLinkEffect, ClassEffect, StopOnWarning},
		{HostEffect, ClassEffect, StopOnWarning},
		{NoNodeEffect, ClassEffect, StopOnWarning},
		{AddressEffect, ClassEffect, StopOnWarning},
		{NoEvictionEffect, ClassEffect, StopOnWarning},
		{StoredObjectsEffect, ClassEffect, StopOnWarning},
		{RightsEffect, ClassEffect, StopOnWarning},
		{TakeoverEffect, ClassEffect, StopOnWarning},
		{NewObjectEffect, ClassEffect, StopNever},
		{StaleConfigEffect, ClassEffect, StopNever},
		{RestartEffect, ClassEffect, StopNever},
		{TypeUndoneRollback, ClassWarning, StopOnWarning},
		{TypeDroppedOverride, ClassWarning, StopOnWarning},
		{TypeGeneratedValue, ClassWarning, StopOnWarning},
		{TypeHelmValues, ClassWarning, StopOnWarning},
		{TypeInstallHook, ClassWarning, StopOnWarning},
		{TypeLostObject, ClassWarning, StopOnWarning},
		{TypeUnfinishedJob, ClassWarning, StopOnWarning},
		{TypeActiveFlux, ClassWarning, StopOnWarning},
		{TypeActiveArgo, ClassWarning, StopOnWarning},
		{TypeHelmFailure, ClassWarning, StopOnWarning},
		{TypeOlderCommit, ClassNote, StopOnNote},
		{HiddenTag, ClassNote, StopNever},
	}
}

// Default returns the first source of the commands that have default checks.
func Default() (list List) {
	for _, c := range listChecks() {
		if c.byDefault != StopNever {
			list = append(list, word{name: c.name, byDefault: c.byDefault})
		}
	}
	return list
}

// Dangers returns the first source of a rollback.
func Dangers() (list List) {
	for _, name := range ListNames(ClassEffect) {
		list = append(list, word{name: name, byDefault: StopOnDanger})
	}
	return list
}

// ListNames returns the names of the checks of some classes.
func ListNames(classes ...Class) (names []string) {
	for _, c := range listChecks() {
		if slices.Contains(classes, c.class) {
			names = append(names, c.name)
		}
	}
	return names
}

// CanAccept reports whether --fail-on has an exception for a name.
func CanAccept(name string) bool {
	return slices.Contains(ListWords(), Except(name).String())
}

// ListFileWords returns the values of spec.failOn.
func ListFileWords() (words []string) {
	for _, c := range listChecks() {
		words = append(words, c.name)
	}
	for _, name := range ListNames(ClassWarning, ClassNote, ClassEdit, ClassEffect) {
		words = append(words, Except(name).String())
	}
	return words
}

// ListWords returns the values of --fail-on.
func ListWords() []string { return append(ListFileWords(), None) }
