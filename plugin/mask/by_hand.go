package mask

import (
	"fmt"
	"regexp"
)

// harmless matches a boolean, and a number with up to four digits.
var harmless = regexp.MustCompile(`^(true|false|-?(\d{1,4}|\d\.\d{1,3}|\d{2}\.\d{1,2}|\d{3}\.\d))$`)

// ByHand masks a value that a person added to an object. People paste passwords there, so only
// booleans and short numbers stay, also as text.
func (m Masker) ByHand(value any) any {
	if m.Show || harmless.MatchString(fmt.Sprint(value)) {
		return value
	}
	return "<-- " + notShown
}
