package main

import (
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
)

func TestTripsAreTheLongestChain(t *testing.T) {
	send := func(verb, resource string, start int64, millis float64) request {
		return request{Verb: verb, Resource: resource, Time: time.UnixMilli(start), Millis: millis}
	}
	get := func(start int64, millis float64) request { return send("get", "pods", start, millis) }
	for name, c := range map[string]struct {
		requests []request
		want     int
	}{
		"none":                  {nil, 0},
		"together":              {[]request{get(0, 100), get(5, 100), get(90, 100)}, 1},
		"in a row, with pauses": {[]request{get(900, 100), get(0, 100), get(101, 100)}, 3},
		"beside a slow request": {[]request{get(0, 500), get(1, 100), get(102, 100), get(501, 100)}, 3},
		"an open watch":         {[]request{send("watch", "pods", 0, 900), get(150, 100)}, 2},
		"a renewed lock":        {[]request{get(0, 100), send("update", "leases", 200, 100)}, 1},
	} {
		assert.Equal(t, c.want, countTrips(c.requests, 100*time.Millisecond), name)
	}
}
