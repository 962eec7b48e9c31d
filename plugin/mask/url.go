package mask

import (
	"net/url"
	"regexp"
	"slices"
	"strings"
)

var (
	urlLogin = regexp.MustCompile(`^(.*?://)([^/?]*)@`)
	// publicParameter matches the parameters of a URL that select a version of a git repository.
	publicParameter = regexp.MustCompile(`^(ref|version|depth|timeout|submodules)=`)

	urlInText       = regexp.MustCompile(`[a-zA-Z][a-zA-Z0-9+.-]*://[^\s"'` + "`" + `]*[^\s"'` + "`" + `:;,.)]`)
	loginInText     = regexp.MustCompile(`://[^\s/?"]+@`)
	parameterInText = regexp.MustCompile(`[?&][\w.-]+=[^&#]+`)
	// signature matches the parameters of signed URLs. Anyone can use such a URL to fetch its content.
	signature = regexp.MustCompile(`(?i)[?&_-](sig|signature|key|code|jwt)$`)
	// authorization matches a quoted Authorization header.
	authorization = regexp.MustCompile(`(?i)\b(bearer|basic)\s+[a-z0-9._~+/=-]{16,}`)
)

// URL hides the login and the query of a URL, because both may be secret. The user git and the
// parameters for git repositories stay. Other texts are returned unchanged.
func URL(text string) string {
	if !strings.Contains(text, "://") {
		return text
	}
	login := urlLogin.FindStringSubmatch(text)
	if login != nil && login[2] != "git" {
		text = login[1] + Hidden + "@" + text[len(login[0]):]
	}
	address, query, found := strings.Cut(text, "?")
	if !found {
		return text
	}
	parameters := strings.Split(query, "&")
	for i, parameter := range parameters {
		if !publicParameter.MatchString(parameter) {
			parameters[i] = Hidden
		}
	}
	return address + "?" + strings.Join(slices.Compact(parameters), "&")
}

// IsMaskedURL reports whether URL has hidden a part of the text.
func IsMaskedURL(text string) bool {
	return strings.Contains(text, "://") && strings.Contains(text, Hidden)
}

// BareURL removes the login and the query from a URL. Other texts are returned unchanged.
func BareURL(text string) string {
	if !strings.Contains(text, "://") {
		return text
	}
	text, _, _ = strings.Cut(urlLogin.ReplaceAllString(text, "$1"), "?")
	return text
}

// URLSecrets returns the parts of a URL that [URL] hides, so that messages about it can be scrubbed.
func URLSecrets(text string) (secrets []any) {
	login := urlLogin.FindStringSubmatch(text)
	if login != nil && login[2] != "git" {
		_, password, _ := strings.Cut(login[2], ":")
		secrets = append(secrets, login[2], password)
	}
	if _, query, found := strings.Cut(text, "?"); found {
		for parameter := range strings.SplitSeq(query, "&") {
			if !publicParameter.MatchString(parameter) {
				secrets = append(secrets, parameter)
			}
		}
	}
	return secrets
}

// Credentials hides the logins and queries of all URLs in a message about an HTTP request, and
// Authorization headers.
func Credentials(text string) string {
	return authorization.ReplaceAllString(urlInText.ReplaceAllStringFunc(text, URL), "$1 "+Hidden)
}

// maxUserBytes limits the users that stay visible. Some servers take a token as the user.
const maxUserBytes = 16

// hideLogins hides the passwords of all URLs in a message, and their parameters with secret names.
func hideLogins(text string) string {
	if !strings.Contains(text, "://") {
		return text
	}
	text = loginInText.ReplaceAllStringFunc(text, func(login string) string {
		user, _, hasPassword := strings.Cut(login[len("://"):len(login)-1], ":")
		switch {
		case hasPassword && len(user) <= maxUserBytes:
			return "://" + user + ":" + Hidden + "@"
		case user == "git":
			return login
		}
		return "://" + Hidden + "@"
	})
	return urlInText.ReplaceAllStringFunc(text, func(address string) string {
		return parameterInText.ReplaceAllStringFunc(address, func(parameter string) string {
			name, _, _ := strings.Cut(parameter, "=")
			if IsSecretName(name) || signature.MatchString(name) {
				return name + "=" + Hidden
			}
			return parameter
		})
	})
}

var (
	urlPassword  = regexp.MustCompile(`://[^\s/:]*:(\S+)@`)
	urlParameter = regexp.MustCompile(`([?&;][\w.-]+)=([^&;#\s]+)`)
	portAndPath  = regexp.MustCompile(`^\d+/`)
)

// findURLPasswords returns the passwords in the logins and the parameters of the URLs in a text.
func findURLPasswords(text string) (found []string) {
	for _, login := range urlPassword.FindAllStringSubmatch(text, -1) {
		if !portAndPath.MatchString(login[1]) { // the @ begins a digest
			found = append(found, login[1])
		}
	}
	for _, parameter := range urlParameter.FindAllStringSubmatch(text, -1) {
		name := parameter[1][1:]
		hasSecretName := IsSecretName(name) && !harmlessKey.MatchString(name) && name != "authSource"
		if hasSecretName || signature.MatchString(parameter[1]) {
			found = append(found, parameter[2])
		}
	}
	for _, password := range found {
		decoded, err := url.PathUnescape(password)
		if err == nil && decoded != password {
			found = append(found, decoded)
		}
	}
	return found
}
