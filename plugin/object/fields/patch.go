package fields

import (
	"fmt"
	"strings"

	"gomodules.xyz/jsonpatch/v2"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/object"
)

// Patch is a JSON patch. Its methods append an operation, like append does. Their paths are JSON
// pointers, see Pointer.
//
// The library's CreatePatch isn't used, because it rounds numbers to float64.
type Patch []jsonpatch.Operation

// Add sets a value, whether the field exists or not.
func (p Patch) Add(path string, value any) Patch {
	return append(p, jsonpatch.NewOperation("add", path, value))
}

// Replace sets the value of an existing field.
func (p Patch) Replace(path string, value any) Patch {
	return append(p, jsonpatch.NewOperation("replace", path, value))
}

// Remove removes an existing field.
func (p Patch) Remove(path string) Patch {
	return append(p, jsonpatch.NewOperation("remove", path, nil))
}

// Test makes the patch fail unless a field has the value.
func (p Patch) Test(path string, value any) Patch {
	return append(p, jsonpatch.NewOperation("test", path, value))
}

// Concat appends the operations of another patch.
func (p Patch) Concat(other Patch) Patch { return append(p, other...) }

// Encode returns the patch as JSON, with exact numbers.
func (p Patch) Encode() ([]byte, error) {
	data, err := object.EncodeJSON(p)
	if err != nil {
		return nil, fmt.Errorf("encode a JSON patch: %w", err)
	}
	return data, nil
}

// Pointer returns the JSON pointer of a field. It escapes the keys.
func Pointer(keys ...string) string {
	escape := strings.NewReplacer("~", "~0", "/", "~1")
	pointer := ""
	for _, key := range keys {
		pointer += "/" + escape.Replace(key)
	}
	return pointer
}
