package chart

import (
	"cmp"
	"crypto/sha256"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/Masterminds/sprig/v3"
)

// Sample selects constants that replace the results of generators, which are the template functions
// that return something else each time. A sample only depends on the input of a render, so it shows
// whether that input has changed. The two samples differ in every generated value.
type Sample int

// The samples. NoSample uses the real generators. The two text samples only differ in random text.
const (
	NoSample Sample = iota
	FirstSample
	SecondSample
	FirstTextSample
	SecondTextSample
)

// generators provides the generators of one render, and records which ones the templates call.
type generators struct {
	sample Sample
	called []string
	// texts is Result.RandomTexts, and pins replaces some of them by their positions.
	texts  []string
	pins   map[int]string
	hashed hashedFiles
}

var sprigFuncs = sync.OnceValue(sprig.GenericFuncMap)

// funcs returns the template functions by name.
func (g *generators) funcs() map[string]any {
	funcs := g.sample.constants()
	if g.sample == FirstTextSample || g.sample == SecondTextSample {
		funcs = g.sample.textConstants()
	}
	for name, f := range funcs {
		if g.sample == NoSample {
			f = sprigFuncs()[name]
		}
		funcs[name] = g.recordCalls(name, reflect.ValueOf(f))
	}
	LimitRandomTexts(funcs)
	funcs[enterFunc] = g.hashed.enter
	funcs[leaveFunc] = g.hashed.leave
	return funcs
}

func (g *generators) recordCalls(name string, f reflect.Value) any {
	return reflect.MakeFunc(f.Type(), func(args []reflect.Value) []reflect.Value {
		if !slices.Contains(g.called, name) {
			g.called = append(g.called, name)
		}
		if f.Type().IsVariadic() {
			return f.CallSlice(args)
		}
		results := f.Call(args)
		if MakesRandomText(name) && results[0].Kind() == reflect.String {
			text := g.hashed.repeat(fmt.Sprint(name, len(results[0].String())), func() string { return g.addText(results[0].String()) })
			results[0] = reflect.ValueOf(text)
		}
		return results
	}).Interface()
}

// addText records the result of a call, and returns the text that replaces it.
func (g *generators) addText(generated string) string {
	text := cmp.Or(g.pins[len(g.texts)], generated)
	g.texts = append(g.texts, text)
	return text
}

// TakesSecret reports whether the arguments of a generator are usually secret. A hash of a sample
// could then confirm a guessed secret.
func TakesSecret(generator string) bool {
	return slices.Contains([]string{"bcrypt", "htpasswd", "encryptAES"}, generator)
}

// constants returns the replacement of each generator. Records store hashes of the first sample, so
// other results would make hooks run once more.
func (s Sample) constants() map[string]any {
	funcs := map[string]any{
		"now":          s.now,
		"ago":          func(any) string { return fmt.Sprintf("%dh0m0s", s) },
		"randAlpha":    s.repeat("ab"),
		"randAlphaNum": s.repeat("cd"),
		"randAscii":    s.repeat("ef"),
		"randNumeric":  s.repeat("12"),
		"randBytes":    func(n int) string { return base64.StdEncoding.EncodeToString([]byte(s.repeat("g~")(n))) },
		"randInt":      func(low, high int) int { return pick(s, low, high-1) },
		"uuidv4": func() string {
			return strings.ReplaceAll("xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx", "x", s.repeat("ab")(1))
		},
		"shuffle":       func(text string) string { return string(orderForSample(s, []rune(text))) },
		"encryptAES":    func(password, text string) string { return s.hash(password, text) },
		"bcrypt":        func(password string) string { return s.hash(password) },
		"htpasswd":      func(user, password string) string { return user + ":" + s.hash(password) },
		"genPrivateKey": func(algorithm string) string { return s.pem("PRIVATE KEY", algorithm) },
	}
	for _, name := range []string{
		"buildCustomCert", // it isn't random, but it refuses the certificates of a sample
		"genCA", "genCAWithKey", "genSelfSignedCert", "genSelfSignedCertWithKey", "genSignedCert", "genSignedCertWithKey",
	} {
		funcs[name] = func(args ...any) struct{ Cert, Key string } {
			return struct{ Cert, Key string }{s.pem("CERTIFICATE", name, args), s.pem("PRIVATE KEY", name, args)}
		}
	}
	return funcs
}

func pick[T any](s Sample, first, second T) T {
	if s == SecondSample {
		return second
	}
	return first
}

// now returns times that differ in every part.
func (s Sample) now() time.Time {
	return pick(s, time.Date(2001, 2, 3, 4, 5, 6, 111111111, time.UTC), time.Date(2112, 11, 22, 21, 43, 54, 888888888, time.UTC))
}

// repeat returns a function that repeats one of two characters.
func (s Sample) repeat(characters string) func(n int) string {
	return func(n int) string { return strings.Repeat(pick(s, characters[:1], characters[1:]), max(n, 0)) }
}

func (s Sample) hash(args ...any) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%d %q", s, fmt.Sprintln(args...)))
	return hex.EncodeToString(sum[:])
}

func (s Sample) pem(kind string, args ...any) string {
	return fmt.Sprintf("-----BEGIN %s-----\n%s\n-----END %[1]s-----\n", kind, s.hash(args...))
}

// orderForSample reverses a list for the second sample.
func orderForSample[T any](s Sample, list []T) []T {
	if s == SecondSample {
		slices.Reverse(list)
	}
	return list
}
