package config

import (
	"fmt"

	"github.com/Masterminds/semver/v3"
)

// firstUnknown is the first version of the original tazuna whose files may have unknown fields.
// The original writes its own version into each file.
const firstUnknown = "0.5.0-0"

// checkVersion enforces minimumSupportedTazunaVersion. It returns an error if the
// running tool is older. A running version that isn't a semantic version, such as a
// build from source, is accepted.
func checkVersion(minimum, running string) error {
	lowest, err := semver.NewVersion(minimum)
	if err != nil {
		return fmt.Errorf("wanted a semantic version such as 1.2.3, found %q", minimum)
	}
	own, err := semver.NewVersion(running)
	if err != nil {
		return nil
	}
	if own.LessThan(lowest) && !lowest.LessThan(semver.MustParse(firstUnknown)) {
		return fmt.Errorf("this file needs version %s or newer, but this is %s: install a newer kubectl-tazuna",
			minimum, running)
	}
	return nil
}
