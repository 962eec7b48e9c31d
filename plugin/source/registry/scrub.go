package registry

import (
	"strings"
	"unicode"

	"github.com/kubectl-tazuna/kubectl-tazuna/plugin/mask"
)

// addSecrets records secrets that error texts must not contain.
func (c *Client) addSecrets(secrets ...string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.credentials = c.credentials.With(mask.FindContents(mask.AsSecret(secrets)))
}

// longestText is the maximum length of a server's message in an error.
const longestText = 600

// scrub prepares a text from a server or from the library for printing. It removes
// secrets, line breaks and terminal control characters, and shortens the text.
func (c *Client) scrub(text string) string {
	text = strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, c.withoutSecrets(text))
	runes := []rune(text)
	if len(runes) > longestText {
		text = string(runes[:longestText]) + "…"
	}
	return text
}

func (c *Client) withoutSecrets(text string) string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return mask.Credentials(c.credentials.Scrub(text))
}
