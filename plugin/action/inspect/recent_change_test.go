package inspect

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/engine/diagnose/facts"
)

func TestOnlyAChangeShortlyBeforeTheTroubleIsNamed(t *testing.T) {
	began := time.Date(2026, 3, 1, 12, 0, 0, 0, time.UTC)
	after := func(minutes int) facts.Change {
		return facts.Change{Time: began.Add(time.Duration(minutes) * time.Minute)}
	}
	assert.Nil(t, pickChange([]facts.Change{after(-31), after(1)}, began))
	assert.Equal(t, new(after(-2)), pickChange([]facts.Change{after(-20), after(-2), after(-9), after(1)}, began))
}
