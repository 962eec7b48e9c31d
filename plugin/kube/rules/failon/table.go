package failon

import "slices"

// The values that aren't the type of a finding.
const (
	// Warning names all warnings.
	Warning = "warning"
	// Drift names the changes in the cluster that a run would overwrite.
	Drift = "drift"
	// Added names the fields that people have added, and that a run keeps.
	Added = "added"
	// HiddenTag names the note that a kept image hides a changed one of the files.
	HiddenTag = "hidden-tag"
	// None names nothing, so it only replaces spec.failOn.
	None = "none"
)

// Class tells what a check looks at, and where its exception is allowed.
type Class int

const (
	// ClassGroup covers other checks. It has no exception.
	ClassGroup Class = iota
	// ClassEdit is a change made in the cluster. Only the flag takes its exception.
	ClassEdit
	// ClassEffect is a type of effect. Only the flag takes its exception, since a file would accept it for ever.
	ClassEffect
	// ClassWarning is a type of remark that can be a warning.
	ClassWarning
	// ClassNote is a remark that only stops a run if the list names it.
	ClassNote
)

// check is a row of the table.
type check struct {
	name  string
	class Class
}

// listChecks returns the table.
func listChecks() []check {
	return []check{
		{Added, ClassEdit},
		{Drift, ClassEdit},
		{Warning, ClassGroup},
		{"data", ClassEffect},
		{"endpoints", ClassEffect},
		{"missing-reference", ClassEffect},
		{"pods-refused", ClassEffect},
		{"broken-link", ClassEffect},
		{"host", ClassEffect},
		{"no-node", ClassEffect},
		{"address", ClassEffect},
		{"no-eviction", ClassEffect},
		{"stored-objects", ClassEffect},
		{"rights", ClassEffect},
		{"takeover", ClassEffect},
		{"new-object", ClassEffect},
		{"stale-config", ClassEffect},
		{"restart", ClassEffect},
		{"undone-rollback", ClassWarning},
		{"dropped-override", ClassWarning},
		{"helm-values", ClassWarning},
		{"install-hook", ClassWarning},
		{"lost-object", ClassWarning},
		{"active-flux", ClassWarning},
		{"helm-failure", ClassWarning},
		{"older-commit", ClassNote},
		{HiddenTag, ClassNote},
	}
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
	return append(words, listExceptions(ClassWarning, ClassNote)...)
}

// ListWords returns the values of --fail-on.
func ListWords() []string {
	return slices.Concat(ListFileWords(), listExceptions(ClassEdit, ClassEffect), []string{None})
}

func listExceptions(classes ...Class) (words []string) {
	for _, name := range ListNames(classes...) {
		words = append(words, Except(name).String())
	}
	return words
}
