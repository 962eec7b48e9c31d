package git

import (
	"testing"

	"github.com/stretchr/testify/assert"
)

func TestClonesOfOneRepositoryShareAHash(t *testing.T) {
	seen := map[string]bool{"": true}
	for _, addresses := range [][]string{
		{"https://git.example/team/shop.git", "git@git.example:team/shop.git", "ssh://git@ssh.git.example:443/team/shop", "https://job:secret@git.example/Team/shop/", "work:team/shop"},
		{"https://git.example/team/blog.git", "git@git.example:/team/blog"},
		{"https://org@git.example/org/project/_git/shop", "git@ssh.git.example:v3/org/project/shop"},
		{"https://git.example/scm/project/shop.git", "ssh://git@git.example:7999/project/shop.git"},
	} {
		hash := hashRemote(addresses[0])
		assert.False(t, seen[hash], addresses[0])
		seen[hash] = true
		for _, address := range addresses {
			assert.Equal(t, hash, hashRemote(address), address)
		}
	}
	for _, local := range []string{"", "origin", "/srv/shop.git", "../shop", "file:///srv/shop", `C:\shop`} {
		assert.Empty(t, hashRemote(local), local)
	}
}
