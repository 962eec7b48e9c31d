package registry

import (
	"cmp"
	"errors"
	"net/http"
	"path/filepath"
	"runtime"
	"time"
)

// Options are the connection settings for registries. The zero value uses TLS and
// neither credentials nor a cache.
type Options struct {
	// Credentials take precedence over DockerConfig and CredentialFiles.
	Credentials Credentials
	// CredentialFiles are configuration files in docker's format. Their logins are tried in
	// order until the registry accepts one, and missing files are skipped. Credential
	// helpers in these files are executed.
	CredentialFiles []string
	// DockerConfig is the content of such a file and takes precedence over
	// CredentialFiles. Its credential helpers are not executed, because the content may
	// be untrusted.
	DockerConfig []byte

	// HelmRepositories is the file that "helm repo add" writes. It may be missing or "".
	HelmRepositories string
	// CAFile is a PEM file with certificates that are trusted in addition to the
	// system's.
	CAFile string
	// CA contains such certificates in PEM format.
	CA []byte
	// CertFile and KeyFile are the PEM files of a client certificate.
	CertFile, KeyFile string
	// Insecure disables the verification of the server's certificate.
	Insecure bool
	// PlainHTTP disables TLS for all registries.
	PlainHTTP bool
	// PlainHTTPSetting is how the user sets PlainHTTP, for errors. The default is the field of a tazuna.yaml.
	PlainHTTPSetting string

	// CacheDir is the directory for blobs that are kept between runs. If it is empty,
	// there is no cache.
	CacheDir string
	// CacheAge is how long an unused entry stays in the cache. The default is 30 days.
	CacheAge time.Duration
	// Offline prevents all requests. Content that isn't in the cache causes ErrOffline.
	// Layouts can still be read.
	Offline bool
	// TempDir is the parent of temporary directories. The default is the system's
	// directory.
	TempDir string

	// Platform selects a manifest from an index, such as "linux/amd64". The default is
	// linux with the architecture of this program.
	Platform string
	// Limits are the limits for fetched content. Fields that are zero have the values
	// of DefaultLimits.
	Limits Limits
	// Retry configures how failures are repeated. Fields that are zero have the values
	// of DefaultRetry.
	Retry Retry

	// UserAgent is sent to servers.
	UserAgent string
	// Transport replaces the standard transport. The settings for TLS have no effect on it.
	Transport http.RoundTripper
	// Warn receives warnings about faults that don't stop the operation. It may be nil.
	Warn func(text string)
	// Now is the clock for the age of cache entries. The default is time.Now.
	Now func() time.Time
}

// Credentials authenticate the client. They are only sent to Host.
type Credentials struct {
	// Host is the registry with its port, such as "ghcr.io". If it is empty, the
	// credentials are sent to every registry that this client uses.
	Host string
	// Username and Password are set, or only Token. Token is an identity token as
	// "docker login" stores it.
	Username, Password, Token string
}

func (c Credentials) isEmpty() bool { return c.Username == "" && c.Password == "" && c.Token == "" }

// Limits are the limits for one artifact. They are checked against the manifest before
// its content is fetched. The fetched content must match the manifest.
type Limits struct {
	// Manifest and Config limit sizes in bytes.
	Manifest, Config int64
	// Layer limits the transferred size of one layer in bytes, and Total the size of
	// all layers.
	Layer, Total int64
	// Layers limits the number of layers.
	Layers int
	// Tags limits the number of tags in a listing.
	Tags int
}

// DefaultLimits returns limits that fit packages and charts: 512 MiB for a layer, 1 GiB
// in total and 128 layers.
func DefaultLimits() Limits {
	return Limits{
		Manifest: 4 << 20,
		Config:   4 << 20,
		Layer:    512 << 20,
		Total:    1 << 30,
		Layers:   128,
		Tags:     100_000,
	}
}

// Retry configures how requests and transfers are repeated.
type Retry struct {
	// Attempts is the maximum number of attempts, including the first. 1 disables
	// repetition.
	Attempts int
	// MinWait is the pause after the first failure. Each further pause is twice as
	// long, up to MaxWait.
	MinWait, MaxWait time.Duration
	// Stall is the time without data after which a transfer is cancelled.
	Stall time.Duration
}

// DefaultRetry returns the settings for command lines: five attempts within a few
// seconds.
func DefaultRetry() Retry {
	return Retry{Attempts: 5, MinWait: 200 * time.Millisecond, MaxWait: 5 * time.Second, Stall: time.Minute}
}

// defaultCacheAge keeps packages that are rolled out once a month.
const defaultCacheAge = 30 * 24 * time.Hour

func (o Options) withDefaults() Options {
	limits := DefaultLimits()
	retry := DefaultRetry()
	o.Limits.Manifest = or(o.Limits.Manifest, limits.Manifest)
	o.Limits.Config = or(o.Limits.Config, limits.Config)
	o.Limits.Layer = or(o.Limits.Layer, limits.Layer)
	o.Limits.Total = or(o.Limits.Total, limits.Total)
	o.Limits.Layers = or(o.Limits.Layers, limits.Layers)
	o.Limits.Tags = or(o.Limits.Tags, limits.Tags)
	o.Retry.Attempts = or(o.Retry.Attempts, retry.Attempts)
	o.Retry.MinWait = or(o.Retry.MinWait, retry.MinWait)
	o.Retry.MaxWait = or(o.Retry.MaxWait, retry.MaxWait)
	o.Retry.Stall = or(o.Retry.Stall, retry.Stall)
	o.CacheAge = or(o.CacheAge, defaultCacheAge)
	o.Platform = or(o.Platform, "linux/"+runtime.GOARCH)
	o.UserAgent = or(o.UserAgent, "kubectl-tazuna")
	if o.Now == nil {
		o.Now = time.Now
	}
	return o
}

func or[T comparable](value, fallback T) T {
	var zero T
	if value == zero {
		return fallback
	}
	return value
}

// FromEnvironment reads these environment variables.
const (
	HostVariable     = "TAZUNA_REGISTRY_HOST"
	UsernameVariable = "TAZUNA_REGISTRY_USERNAME"
	PasswordVariable = "TAZUNA_REGISTRY_PASSWORD"
	TokenVariable    = "TAZUNA_REGISTRY_TOKEN"
	CAFileVariable   = "TAZUNA_REGISTRY_CA_FILE"
)

// FromEnvironment returns the options from the environment: credentials from the
// TAZUNA_REGISTRY_… variables, and the credential files of docker, podman and Helm.
// home is the user's home directory. cache is the directory for caches, or "" for no
// cache.
//
// Credentials without HostVariable are an error, because they would be sent to every
// registry that a file names.
func FromEnvironment(getenv func(string) string, home, cache string) (Options, error) {
	o := Options{
		Credentials: Credentials{
			Host:     getenv(HostVariable),
			Username: getenv(UsernameVariable),
			Password: getenv(PasswordVariable),
			Token:    getenv(TokenVariable),
		},
		CAFile:           getenv(CAFileVariable),
		CredentialFiles:  credentialFiles(getenv, home),
		HelmRepositories: cmp.Or(getenv("HELM_REPOSITORY_CONFIG"), helmFile(getenv, home, runtime.GOOS, "repositories.yaml")),
	}
	if !o.Credentials.isEmpty() && o.Credentials.Host == "" {
		return Options{}, errors.New("the environment has registry credentials, but no host for them: set " + HostVariable)
	}
	if cache != "" {
		o.CacheDir = filepath.Join(cache, "kubectl-tazuna", "registry")
	}
	return o, nil
}

// credentialFiles lists the files in which "docker login", "podman login" and "helm
// registry login" store credentials.
func credentialFiles(getenv func(string) string, home string) []string {
	var files []string
	add := func(dir string, name ...string) {
		if dir != "" {
			files = append(files, filepath.Join(append([]string{dir}, name...)...))
		}
	}
	add(getenv("REGISTRY_AUTH_FILE"))
	dir := getenv("DOCKER_CONFIG")
	if dir != "" {
		add(dir, "config.json")
	} else {
		add(home, ".docker", "config.json")
	}
	add(getenv("XDG_RUNTIME_DIR"), "containers", "auth.json")
	add(getenv("XDG_CONFIG_HOME"), "containers", "auth.json")
	add(home, ".config", "containers", "auth.json")
	add(cmp.Or(getenv("HELM_REGISTRY_CONFIG"), helmFile(getenv, home, runtime.GOOS, "registry/config.json")))
	return files
}

// helmFile returns the path of a file in Helm's configuration on an operating system, or "".
func helmFile(getenv func(string) string, home, system, name string) string {
	dir := home
	below := ".config/helm"
	switch {
	case getenv("HELM_CONFIG_HOME") != "":
		dir = getenv("HELM_CONFIG_HOME")
		below = ""
	case getenv("XDG_CONFIG_HOME") != "":
		dir = getenv("XDG_CONFIG_HOME")
		below = "helm"
	case system == "windows":
		dir = getenv("APPDATA")
		below = "helm"
	case system == "darwin":
		below = "Library/Preferences/helm"
	}
	if dir == "" {
		return ""
	}
	return filepath.Join(dir, below, name)
}
