package host

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestIsCI(t *testing.T) {
	for value, want := range map[string]bool{"": false, "false": false, "False": false, "0": false, "true": true, "1": true, "woodpecker": true} {
		variables := map[string]string{"CI": value}
		assert.Equal(t, want, IsCI(func(name string) string { return variables[name] }), value)
	}
}
