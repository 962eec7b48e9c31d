package mask

import (
	"regexp"
	"strings"
)

var (
	urlLogin = regexp.MustCompile(`^(.*?://)([^/?]*)@`)
	// publicParameter matches the parameters of a URL that select a version of a git repository.
	publicParameter = regexp.MustCompile(`^(ref|version|depth|timeout|submodules)=`)
)

// URL hides the login and the query of a URL, because both may be secret. The user git and the
// parameters for git repositories stay. Other texts are returned unchanged.
func URL(text string) string {
	if !strings.Contains(text, "://") {
		return text
	}
	if login := urlLogin.FindStringSubmatch(text); login != nil && login[2] != "git" {
		text = login[1] + hiddenRun + "@" + text[len(login[0]):]
	}
	address, query, found := strings.Cut(text, "?")
	if !found {
		return text
	}
	parameters := strings.Split(query, "&")
	for i, parameter := range parameters {
		if !publicParameter.MatchString(parameter) {
			parameters[i] = hiddenRun
		}
	}
	return address + "?" + strings.Join(parameters, "&")
}

// IsMaskedURL reports whether URL has hidden a part of the text.
func IsMaskedURL(text string) bool {
	return strings.Contains(text, "://") && strings.Contains(text, hiddenRun)
}
