package home

import (
	"slices"
	"testing"
)

// A busy port moves a block, so the IDs aren't direct neighbours.
func TestNearbyProcessesGetDifferentPorts(t *testing.T) {
	var all []int
	for pid := 1000; pid < 2500; pid += 10 {
		ports, err := freePorts(6, pid)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, ports...)
	}
	slices.Sort(all)
	if n := len(slices.Compact(all)); n != 900 {
		t.Errorf("150 processes got %d different ports, wanted 900", n)
	}
}
