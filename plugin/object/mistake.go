package object

import "fmt"

// Mistake is the result of a check of several objects.
type Mistake struct {
	// Text is the complete message.
	Text string
	// Objects is empty if the mistake is in a rule that no object uses.
	Objects []Ref
}

// NewMistake returns a mistake of one object, at a position in its file.
func NewMistake(position string, ref Ref, text string) Mistake {
	return Mistake{Text: fmt.Sprintf("%s: %s: %s", position, ref, text), Objects: []Ref{ref}}
}
