package chart

import (
	"fmt"
	"slices"
	"strings"
)

// MakesRandomText reports whether the result of a generator may serve as a password.
func MakesRandomText(generator string) bool {
	return strings.HasPrefix(generator, "rand") || slices.Contains([]string{"uuidv4", "shuffle"}, generator)
}

// MakesPrivateKey reports whether the result of a generator has a new private key.
func MakesPrivateKey(generator string) bool {
	return slices.Contains([]string{"genPrivateKey", "genCA", "genSelfSignedCert", "genSignedCert"}, generator)
}

// textConstants returns the replacements for a text sample. Certificates and hashes of passwords ignore their
// arguments, so that random text in an argument doesn't change them.
func (s Sample) textConstants() map[string]any {
	funcs := FirstSample.constants()
	for name, second := range SecondSample.constants() {
		switch own := funcs[name].(type) {
		case func(...any) struct{ Cert, Key string }:
			funcs[name] = func(...any) struct{ Cert, Key string } { return own() }
		default:
			if s == SecondTextSample && MakesRandomText(name) {
				funcs[name] = second
			}
		}
	}
	funcs["bcrypt"] = func(string) string { return FirstSample.hash() }
	funcs["htpasswd"] = func(string, string) string { return "user:" + FirstSample.hash() }
	return funcs
}

// Pins are fixed results for calls that make random text.
type Pins struct {
	// Release is that of the rendering whose calls were counted. Another mode may make other calls.
	Release Release
	// Texts are by their positions in Result.RandomTexts.
	Texts map[int]string
}

// selectFor returns nil for the samples whose hashes a record stores. These must not depend on live values.
func (p Pins) selectFor(r Request) map[int]string {
	if p.Release != r.Release || r.Sample == FirstSample || r.Sample == SecondSample {
		return nil
	}
	return p.Texts
}

// maxRandomLength is the size of the largest Secret.
const maxRandomLength = 1 << 20

// LimitRandomTexts makes the template functions for random text refuse a length that would exhaust the memory.
func LimitRandomTexts(funcs map[string]any) {
	for name, f := range funcs {
		generate, takesLength := f.(func(int) string)
		generateBytes, canFail := f.(func(int) (string, error))
		if !MakesRandomText(name) || (!takesLength && !canFail) {
			continue
		}
		funcs[name] = func(length int) (string, error) {
			switch {
			case length > maxRandomLength:
				return "", fmt.Errorf("the length is %d, and the limit is %d", length, maxRandomLength)
			case canFail:
				return generateBytes(length)
			}
			return generate(length), nil
		}
	}
}
