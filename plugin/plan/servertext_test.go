package plan

import (
	"strconv"
	"testing"

	"github.com/stretchr/testify/assert"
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
