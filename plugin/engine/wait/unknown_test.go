package wait

import (
	"errors"
	"testing"
	"time"
)

func TestUnknownIsNotUnready(t *testing.T) {
	const second = time.Second
	unready := deployment(1, 0)
	down := Unreadable{Err: errors.New("connection refused")}
	denied := Unreadable{Err: errors.New("expired"), IsDenied: true}
	checkScenes(t, map[string]scene{
		"reads fail until the timeout": {
			answer: unready, isSilent: true, events: []event{{at: second, input: down}},
			wanted: "5m0s failed", reason: "the result is unknown after 5m0s: can't read the object while waiting: connection refused",
		},
		"reads hang":       {answer: unready, isSilent: true, wanted: "5m0s failed", reason: "the result is unknown"},
		"one read is slow": {answer: unready, isSilent: true, events: []event{{at: 290 * second, live: unready}}, wanted: "5m0s failed", reason: "not ready after"},
		"reads work again": {answer: unready, events: []event{{at: second, input: down}}, wanted: "5m0s failed", reason: "not ready after"},
		"the user logs in again": {
			answer: unready, wanted: "1m0s ready",
			events: []event{{at: second, input: denied}, {at: 40 * second, live: unready}, {at: 50 * second, input: denied}, {at: time.Minute, live: deployment(1, 1)}},
		},
		"the denial lasts": {
			answer: unready, events: []event{{at: second, input: denied}, {at: second + maxDenialTime, input: denied}}, wanted: "46s failed", reason: "expired",
		},
	})
}

func TestFailedReadKeepsAKnownCrash(t *testing.T) {
	const second = time.Second
	unready := deployment(1, 0)
	down := errors.New("connection refused")
	crashThen := func(look Snapshot) []event {
		return []event{
			{at: second, live: deployment(1, 1), pods: pod(1, backOff)},
			{at: 5 * second, input: Confirm{}},
			{at: 8 * second, failedLook: look},
		}
	}
	checkScenes(t, map[string]scene{
		"with --fail-fast": {
			answer: unready, policy: Policy{Stuck: FailIfStuck}, isSilent: true,
			events: []event{{pods: pod(3, backOff)}, {at: second, input: Unreadable{Err: down}}},
			wanted: "3s failed", reason: "a Pod is in trouble",
		},
		"after it was ready": {
			answer: unready, policy: Policy{Stuck: WarnIfStuck}, events: crashThen(Snapshot{Err: errors.New("expired")}),
			wanted: "1s ready, 5s doubted, 9s note, 9s reopened, 9s failed, 9s confirmed", reason: "its new Pods keep crashing",
		},
		"it may have recovered during a long outage": {
			answer: unready, policy: Policy{Stuck: WarnIfStuck}, events: crashThen(Snapshot{Err: down, IsTemporary: true}),
			wanted: "1s ready, 5s doubted, 5m5s reopened, 5m5s failed, 5m5s confirmed", reason: "the result is unknown",
		},
	})
}
