package host

import (
	"net/url"
	"strings"
)

// IsCI reports whether a CI system runs this program. Some of them give it a terminal, and store all its output.
func IsCI(getenv func(string) string) bool {
	value := strings.ToLower(getenv("CI"))
	return value != "" && value != "false" && value != "0"
}

// FindJobURL returns the address of the CI job that runs this program, without credentials.
func FindJobURL(getenv func(string) string) string {
	var candidates []string
	id := getenv("GITHUB_RUN_ID")
	if id != "" {
		candidates = append(candidates, getenv("GITHUB_SERVER_URL")+"/"+getenv("GITHUB_REPOSITORY")+"/actions/runs/"+id)
	}
	for _, name := range []string{"CI_JOB_URL", "BUILDKITE_BUILD_URL", "CIRCLE_BUILD_URL", "BUILD_URL"} {
		candidates = append(candidates, getenv(name))
	}
	for _, text := range candidates {
		u, err := url.Parse(text)
		if err == nil && u.Host != "" {
			u.User = nil
			u.RawQuery = ""
			return u.String()
		}
	}
	return ""
}
