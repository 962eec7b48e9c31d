package override

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strings"
)

// The names of the flags.
const (
	FlagImage      = "image"
	FlagValues     = "values"
	FlagSet        = "set"
	FlagSetString  = "set-string"
	FlagSetJSON    = "set-json"
	FlagSetFile    = "set-file"
	FlagSetLiteral = "set-literal"
	FlagVar        = "var"
)

// Flags has the arguments of the flags, in the order of the command line.
type Flags struct {
	Images, Values, Set, SetString, SetJSON, SetFile, SetLiteral, Vars []string
}

// Item is one image, one values file, one variable, or one key of --set or a similar flag.
type Item struct {
	Flag string
	// Key is the name of the image, the path of the file, or the key of the value.
	Key string
	// Value is the new image, the value as text, or the content of the file.
	Value string
}

// String returns the flag with the key.
func (i Item) String() string { return "--" + i.Flag + " " + i.Key }

// ParseName is the inverse of Item.String.
func ParseName(name string) Item {
	flag, key, _ := strings.Cut(strings.TrimPrefix(name, "--"), " ")
	return Item{Flag: flag, Key: key}
}

// Hash returns a keyed hash of the item. It is empty without a key, since a plain hash could confirm a
// guessed secret.
func (i Item) Hash(key []byte) string {
	if len(key) == 0 {
		return ""
	}
	mac := hmac.New(sha256.New, key)
	_, _ = fmt.Fprintf(mac, "override %q %q %q", i.Flag, i.Key, i.Value) // a hash can't fail
	return hex.EncodeToString(mac.Sum(nil)[:16])
}

// IsValue reports whether the item has a value that may be secret.
func (i Item) IsValue() bool { return i.Flag != FlagImage && i.Flag != FlagValues }

// IsSet reports whether the item is a key of --set or one of its variants.
func (i Item) IsSet() bool { return i.IsValue() && i.Flag != FlagVar }

// Overrides are parsed Flags. The zero value changes nothing.
type Overrides struct {
	Images Images
	Values Values
	Vars   Vars
}

// Parse checks the flags. It uses read for the files of --values and --set-file.
func Parse(f Flags, read func(path string) ([]byte, error)) (Overrides, error) {
	images, imageErr := ParseImages(f.Images)
	values, valueErr := ParseValues(f, read)
	vars, varErr := ParseVars(f.Vars)
	errs := []error{imageErr, valueErr, varErr}
	for _, path := range f.Values {
		data, err := read(path)
		if err != nil {
			errs = append(errs, fmt.Errorf("--%s: %w", FlagValues, err))
		}
		values.Files = append(values.Files, File{Path: path, Data: data})
	}
	return Overrides{Images: images, Values: values, Vars: vars}, errors.Join(errs...)
}

// Items lists all overrides.
func (o Overrides) Items() []Item {
	return slices.Concat(o.Images.Items(), o.Values.Items(), o.Vars.Items())
}
