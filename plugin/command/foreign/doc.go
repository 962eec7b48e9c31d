// Package foreign answers command lines that are misspelt, or that follow the habits of Helm, helm-diff, kubectl, kapp,
// Terraform or the original tazuna. It only writes the error, and never runs a translated line.
//
//	one unknown word ─► a row of habits.go, or a similar spelling       suggest.go
//	several of them ─ parseForeignLine ─► a whole line to copy          line.go, translation.go, helm_diff.go
//
// A line may begin with the name of its tool. kubectl set image becomes a diff (set_image.go).
// A line of helm-diff keeps its exit code for changes, and its tolerance for unused values (helm_diff.go).
// A translated line has a variable in place of each value that may be secret (secrets.go).
package foreign
