package git

import (
	"context"
	"crypto/sha256"
	"encoding/hex"
	"regexp"
	"slices"
	"strings"
)

// remoteURL matches an address in the form of a URL or of scp. Its group is the path.
var remoteURL = regexp.MustCompile(`^(?:[a-z+]+://[^/]+/|[^/\\]{2,}:)([^/].*|/[^/].*)$`)

// IdentifyRepository returns a hash that all clones of the repository of FindCommit share. It is empty if
// there is no repository, or if it has no remote on another machine.
func IdentifyRepository(ctx context.Context, inputs []string) string {
	r, err := findRepository(ctx, append(slices.Clip(inputs), ".")[0])
	if err != nil {
		return ""
	}
	address, _ := r.readLine("ls-remote", "--get-url", r.findRemote()) // without a remote, it prints the name
	return hashRemote(address)
}

// hashRemote only uses the path of an address. SSH and HTTPS often have different hosts, and the rest may be a login.
func hashRemote(address string) string {
	match := remoteURL.FindStringSubmatch(strings.ToLower(address))
	if match == nil {
		return ""
	}
	path, _, _ := strings.Cut(match[1], "?")
	parts := strings.Split(strings.TrimSuffix(strings.Trim(path, "/"), ".git"), "/")
	parts = slices.DeleteFunc(parts, func(part string) bool {
		return part == "v3" || part == "_git" || part == "scm" // Azure DevOps and Bitbucket have them for one protocol
	})
	sum := sha256.Sum256([]byte(strings.Join(parts, "/")))
	return hex.EncodeToString(sum[:8])
}
