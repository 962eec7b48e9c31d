package apierror

import (
	"errors"
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	invalid "k8s.io/apimachinery/pkg/util/validation/field"
)

func TestReasonOfTheServerIsComplete(t *testing.T) {
	for message, want := range map[string]string{
		`Invalid value: "a: b": must be one of: x, y`:                       "must be one of: x, y",
		`Invalid value: {"a": "}: \"", "b": [1]}: field is immutable`:       "field is immutable",
		`Invalid value: v1.Selector{M:map[string]string{"a":"b"}}: no: way`: "no: way",
		`Invalid value: -1: must be positive: see the manual`:               "must be positive: see the manual",
		`Invalid value: null: required`:                                     "required",
		`Invalid value: failed rule: self.a > 1`:                            "Invalid value: failed rule: self.a > 1",
		`Invalid value: "cut: off`:                                          "invalid value",
		`Forbidden: only these: a, b`:                                       "Forbidden: only these: a, b",
	} {
		assert.Equal(t, want, WithoutValue(message), message)
	}
}

func FuzzWithoutValue(f *testing.F) {
	f.Add(`a": b`, "c: d")
	f.Fuzz(func(t *testing.T, value, reason string) {
		assert.Equal(t, reason, WithoutValue("Invalid value: "+strconv.Quote(value)+": "+reason))
	})
}

func TestOversized(t *testing.T) {
	send := map[string]any{"kind": "A"}
	whole := apierrors.NewInvalid(schema.GroupKind{Kind: "ConfigMap"}, "a", invalid.ErrorList{invalid.TooLong(invalid.NewPath(""), "", 1)})
	for name, test := range map[string]struct {
		err  error
		want string
	}{
		"nothing":           {nil, ""},
		"the request limit": {apierrors.NewRequestEntityTooLargeError("limit is 3145728"), "; the sent object has 12 bytes"},
		"the storage":       {errors.New("etcdserver: request is too large"), "; the sent object has 12 bytes"},
		"the validation":    {whole, "; the sent object has 12 bytes"},
		"a field":           {apierrors.NewInvalid(schema.GroupKind{Kind: "A"}, "a", invalid.ErrorList{invalid.TooLong(invalid.NewPath("spec"), "", 1)}), ""},
		"any other refusal": {apierrors.NewForbidden(schema.GroupResource{}, "a", nil), ""},
	} {
		assert.Equal(t, test.want, SizeSuffix(test.err, send), name)
	}
	assert.Equal(t, "[]", whole.Status().Details.Causes[0].Field, "WholeObject recognises the field name")
}
