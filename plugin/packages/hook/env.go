package hook

import (
	"slices"
	"strings"
)

// BaseEnv filters an environment for hooks. It keeps the variables for finding programs,
// language, time zone, proxies, certificates, and the address of the API server within a
// cluster. It drops everything else, credentials included.
func BaseEnv(environ []string) []string {
	var kept []string
	for _, entry := range environ {
		key, _, ok := strings.Cut(entry, "=")
		if ok && passes(key) {
			kept = append(kept, entry)
		}
	}
	return kept
}

func passes(key string) bool {
	if strings.HasPrefix(key, "LC_") {
		return true
	}
	return slices.Contains([]string{
		"PATH", "HOME", "USER", "LOGNAME", "SHELL", "LANG", "LANGUAGE", "TZ",
		"HTTP_PROXY", "HTTPS_PROXY", "NO_PROXY", "http_proxy", "https_proxy", "no_proxy",
		"SSL_CERT_FILE", "SSL_CERT_DIR",
		"KUBERNETES_SERVICE_HOST", "KUBERNETES_SERVICE_PORT",
	}, key)
}

// identityEnv returns the variables that name the instance. Hooks get them while they are
// loaded too, because the SDK puts the namespace into the configuration.
func identityEnv(i Instance, logLevel string) []string {
	if logLevel == "" {
		logLevel = "info"
	}
	return []string{
		"APPLICATION_NAME=" + i.Name,
		"APPLICATION_NAMESPACE=" + i.Namespace,
		"MODULE_NAME=" + i.String(),
		"LOG_LEVEL=" + logLevel,
	}
}

// mergeEnvironments joins environments. If a key occurs more than once, the last value counts.
func mergeEnvironments(environments ...[]string) []string {
	var all []string
	for _, env := range environments {
		for _, entry := range env {
			key, _, _ := strings.Cut(entry, "=")
			all = slices.DeleteFunc(all, func(e string) bool { return strings.HasPrefix(e, key+"=") })
			all = append(all, entry)
		}
	}
	return all
}
