package traffic

import (
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// maxDelay bounds every wait that a rule or a latency may cause.
const maxDelay = 5 * time.Minute

// When selects whether a rule acts before or after the request is performed.
type When string

// The values of When.
const (
	Before When = "before"
	After  When = "after"
)

// Rule disturbs matching requests. Its action is exactly one of Status, Cut, CutIn, KillPID,
// KillPIDFile, Delay and HoldFile. The last two can also be combined with another action.
type Rule struct {
	// Match is a Match as key=value pairs.
	Match string `json:"match,omitempty"`
	// Status answers with this code instead of performing the request.
	Status int `json:"status,omitempty"`
	// RetryAfter is the number of seconds that the response asks the client to wait.
	RetryAfter int `json:"retryAfter,omitempty"`
	// Message is the message of the response.
	Message string `json:"message,omitempty"`
	// Cut closes the connection: before performing the request, or after it but without a response.
	// This affects all requests on the connection.
	Cut bool `json:"cut,omitempty"`
	// CutIn performs the request and responds, and closes the connection after this time.
	CutIn metav1.Duration `json:"cutIn,omitzero"`
	// Delay waits before anything else.
	Delay metav1.Duration `json:"delay,omitzero"`
	// HoldFile is created when the rule fires. The request waits until that file is deleted.
	HoldFile string `json:"holdFile,omitempty"`
	// KillPID kills this process and then closes the connection.
	KillPID int `json:"killPID,omitempty"`
	// KillPIDFile is like KillPID with the process id read from a file when
	// the rule fires.
	KillPIDFile string `json:"killPIDFile,omitempty"`
	// When is the moment of Cut and the kills. The zero value means before.
	When When `json:"when,omitempty"`
	// Times is how often the rule fires; zero means always, or once when the
	// match has an nth.
	Times int `json:"times,omitempty"`
}

// Validate returns an error if the rule is invalid.
func (r Rule) Validate() error {
	if _, err := ParseMatch(r.Match); err != nil {
		return err
	}
	actions := 0
	for _, set := range []bool{r.Status != 0, r.Cut, r.CutIn.Duration > 0, r.KillPID != 0, r.KillPIDFile != ""} {
		if set {
			actions++
		}
	}
	switch {
	case actions > 1:
		return errors.New("a rule can have only one of a status, a cut and a kill")
	case actions == 0 && r.Delay.Duration == 0 && r.HoldFile == "":
		return errors.New("a rule needs a status, a cut, a kill, a delay or a hold")
	case r.HoldFile != "" && !filepath.IsAbs(r.HoldFile):
		return fmt.Errorf("hold %q: want an absolute path", r.HoldFile)
	case r.Status != 0 && !slices.Contains(statuses(), r.Status):
		return fmt.Errorf("status %d: want one of %v", r.Status, statuses())
	case outOfBounds(r.Delay.Duration) || outOfBounds(r.CutIn.Duration):
		return fmt.Errorf("durations: want 0 to %s", maxDelay)
	case r.KillPID != 0 && (r.KillPID <= 1 || r.KillPID == os.Getpid()):
		return fmt.Errorf("refusing to kill process %d", r.KillPID)
	case r.When != "" && r.When != Before && r.When != After:
		return fmt.Errorf("when %q: want before or after", r.When)
	case r.Times < 0:
		return errors.New("times: want 0 or more")
	}
	return nil
}

func outOfBounds(delay time.Duration) bool { return delay < 0 || delay > maxDelay }

func statuses() []int {
	return []int{
		http.StatusBadRequest, http.StatusUnauthorized, http.StatusForbidden, http.StatusNotFound,
		http.StatusConflict, http.StatusUnprocessableEntity, http.StatusTooManyRequests,
		http.StatusInternalServerError, http.StatusBadGateway, http.StatusServiceUnavailable, http.StatusGatewayTimeout,
	}
}

func (r Rule) kills() bool { return r.KillPID != 0 || r.KillPIDFile != "" }

// action names the rule's action in the recorded request.
func (r Rule) action() string {
	var words []string
	if r.Delay.Duration > 0 {
		words = append(words, "delay "+r.Delay.Duration.String())
	}
	if r.HoldFile != "" {
		words = append(words, "hold")
	}
	switch {
	case r.Status != 0:
		words = append(words, fmt.Sprintf("status %d", r.Status))
	case r.kills():
		words = append(words, "kill "+string(r.moment()))
	case r.Cut:
		words = append(words, "cut "+string(r.moment()))
	case r.CutIn.Duration > 0:
		words = append(words, "cut in "+r.CutIn.Duration.String())
	}
	return strings.Join(words, ", ")
}

func (r Rule) moment() When {
	if r.When == After {
		return After
	}
	return Before
}
