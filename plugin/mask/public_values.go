package mask

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// Some values with secret names only describe a secret, or say where it is. They stay visible everywhere.

var (
	// harmlessKey matches the keys that only look secret, or that name a Secret.
	harmlessKey = regexp.MustCompile(`(?i)^existing|^author$|(passthrough|tag|ttl|name|enabled|pullsecrets?)$`)
	// descriptiveKey matches the end of the keys whose values may look generated, but aren't secret.
	descriptiveKey = regexp.MustCompile(`(?i)(checksum|digest|image|namespace|host|(pub|public|publishable|site)[_.-]?key)$`)
	// bypassKey matches the keys that only end like a password. They have a list of hosts, or a token.
	bypassKey = regexp.MustCompile(`(?i)bypass$`)
	// markerKey matches the keys of references, names and modes. Their values are only secret if they look random.
	markerKey = regexp.MustCompile(`(?i)(refs?|mode|type|method|class|provider|policy|algorithm|password[_.-]?key|` +
		`(tls|ssl|certs?|certificate|\bca|_ca)[_.-]?secret)$`)
	// neighbourKey matches the settings beside a password. In secrets.database, such a key only says whose it is.
	neighbourKey = regexp.MustCompile(`(?i)(user|database|repository|registry|version|domain|issuer|realm|role|scopes?)$`)
	// headerKey matches the keys that have the names of headers, or a header's value.
	headerKey   = regexp.MustCompile(`(?i)header$`)
	headerNames = regexp.MustCompile(`^[\w-]+(, ?[\w-]+)*$`)
	// addressText matches a host with its domain, an image with its registry or tag, and a list of such values.
	addressText = regexp.MustCompile(`^[^A-Z]*[.:/][^A-Z]*$|\..*,|,.*\.`)

	// mode matches the words with which people choose a behaviour, and method the ways to log in.
	mode   = regexp.MustCompile(`(?i)^(required?|optional|preferr?e?d?|(dis|en)abled?|always|never|auto|allow(ed)?|deny|ignored?)$`)
	method = regexp.MustCompile(`(?i)^(basic|bearer|digest|plain|simple|trust|md5|scram[\w-]*|password|token|jwt|oidc|openid|oauth2?|` +
		`saml|ldap|kerberos|sasl|iam|m?tls|x509|cert|kubernetes|anonymous|internal|external|local|need|want|request(ed)?)$`)
	className = regexp.MustCompile(`^([a-z][a-z0-9_]*\.){2,}[A-Z][\w$]*(, ?([a-z][a-z0-9_]*\.){2,}[A-Z][\w$]*)*$`)

	// storeReference matches the start of a value that a secret store replaces or decrypts, and a whole variable.
	storeReference = regexp.MustCompile(`^(ref\+\w+://|op://|vault:\S*[/#]|arn:aws[\w-]*:|(env|file):[/A-Z]|<path:|ENC\[|` +
		`projects/[^/]+/secrets/|\$\{[^}]+\}$|\$\([^)]+\)$|\$[A-Z][A-Z0-9]*_[A-Z0-9_]+$|\{\{.*\}\}$)`)
	plainURL = regexp.MustCompile(`^[a-z][a-z0-9+.-]*://[^\s/@?]*([/?][^\s@]*)?$`)
)

// isPublic reports whether a key or the form of its value shows that the value is no secret.
func isPublic(keys []string, value string) bool {
	key := keys[len(keys)-1]
	isNeighbour := neighbourKey.MatchString(key) || (headerKey.MatchString(key) && headerNames.MatchString(value))
	isMarked := markerKey.MatchString(key) || (isNeighbour && !hasSecretParent(keys))
	isLogin := hasSecretParent(keys) && strings.HasSuffix(strings.ToLower(key), "username")
	switch {
	case harmlessKey.MatchString(key) && !isLogin, isDescription(keys, value), mode.MatchString(value), storeReference.MatchString(value):
		return true
	case passwordName.MatchString(key):
		return false
	case strings.HasSuffix(strings.ToLower(key), "auth") && method.MatchString(value), className.MatchString(value):
		return true
	case plainURL.MatchString(value):
		return isPublicURL(value)
	}
	return isMarked && !hasRandomWord(value) && !strings.ContainsAny(value, "\n=")
}

// isDescription reports whether a value is a host, a checksum or the like. The key only decides alone if it has such a
// word as a whole, which ghost doesn't, and if it isn't below a key such as secrets.
func isDescription(keys []string, value string) bool {
	key := keys[len(keys)-1]
	word := descriptiveKey.FindStringIndex(key)
	if word == nil && !bypassKey.MatchString(key) {
		return false
	}
	isWholeWord := word != nil && isWordStart(key, word[0])
	mayBeToken := hasRandomWord(value) && !addressText.MatchString(value)
	if hasSecretParent(keys) {
		return isWholeWord && !mayBeToken
	}
	return isWholeWord || !mayBeToken
}

// isWordStart reports whether a word begins at a position of a key, as in db_host and dbHost.
func isWordStart(key string, at int) bool {
	if at == 0 || !isLetter(key[at-1]) {
		return true
	}
	isCapital := func(i int) bool { return unicode.IsUpper(rune(key[i])) }
	return isCapital(at) && (!isCapital(at-1) || !isCapital(at+1))
}

func hasRandomWord(text string) bool { return slices.ContainsFunc(strings.Fields(text), looksRandom) }

// isPublicURL reports whether a URL without a login has no token in its path or query, as that of a chat hook has.
func isPublicURL(address string) bool {
	rest := plainURL.FindStringSubmatch(address)[1]
	parts := strings.FieldsFunc(rest, func(c rune) bool { return strings.ContainsRune("/?&=;", c) })
	return len(findURLPasswords(address)) == 0 && !slices.ContainsFunc(parts, looksRandom)
}

var (
	// variable matches the start of a value that a shell or a template replaces, and a placeholder.
	variable = regexp.MustCompile(`^(\\?\$[A-Za-z_{(]|\{\{|%%|\{[a-zA-Z_]+\}$|<[a-zA-Z (#)_-]+\d*\)?>)`)
	// call matches get_secret("db") and os.environ["DB"].
	call = regexp.MustCompile(`^([A-Za-z_]+|[A-Za-z_]\w*([._]\w+)+)(\(.*\)|\[["'].*\])([\s.,;]|$)`)
	// filePath matches an absolute path.
	filePath   = regexp.MustCompile(`^/[\w./~:${}()*-]*(\s|$)`)
	base64Text = regexp.MustCompile(`^[A-Za-z0-9+/]{12,}=*$`)
	// scheme matches the word before the credentials in an Authorization header.
	scheme = regexp.MustCompile(`^(?i:bearer|basic|token) +`)
)

// isReference reports whether a value of a file or a script only says where a secret is. A typed password may look
// like that too.
func isReference(value string) bool {
	value = trimScheme(value)
	isPath := filePath.MatchString(value) && !looksLikeBase64(value)
	return isPath || variable.MatchString(value) || call.MatchString(value)
}

// trimScheme returns the credentials in the value of an Authorization header, and any other value unchanged.
func trimScheme(value string) string { return value[len(scheme.FindString(value)):] }

func looksLikeBase64(text string) bool {
	return base64Text.MatchString(text) && (strings.ContainsAny(text, "+=") || looksRandom(text))
}

var (
	// secretOfObject matches the keys with which custom resources name a Secret, and secretItself their exceptions.
	secretOfObject = regexp.MustCompile(`(?i)(secrets?|credentials?|auth|private)$`)
	secretItself   = regexp.MustCompile(`(?i)(client|jwt|cookie|session|shared|signing|app|api|consumer|hmac|webhook)[_.-]?secret$`)
)

// mayNameSecret reports whether a field of a custom resource has a name, rather than the secret that its keys suggest.
func mayNameSecret(keys []string, value string) bool {
	key := keys[len(keys)-1]
	hasPasswordParent := len(keys) > 1 && passwordName.MatchString(keys[len(keys)-2])
	hasOwnName := endsWithSecretWord(key) && (!secretOfObject.MatchString(key) || secretItself.MatchString(key))
	return !hasOwnName && !hasPasswordParent && !looksRandom(trimScheme(value))
}

// referenceKey matches the keys of mappings that point to another object. Only a Secret of the cluster can decrypt
// encryptedData.
var referenceKey = regexp.MustCompile(`(Refs?|Selector|From|^selector|^labels|Labels|^encryptedData|^tolerations|^affinity)$`)

var (
	// locatorField matches the fields with which a reference names its object.
	locatorField = regexp.MustCompile(`^(name|secretName|namespace|kind|group|apiGroup|apiVersion|optional)$`)
	// entryField matches the fields with which a reference selects a value of that object.
	entryField = regexp.MustCompile(`^(key|property|version)$`)
	// unclearField matches the fields that name a key in one resource, and have the secret itself in another.
	unclearField = regexp.MustCompile(`(?i)(password|token|secret|user(name)?|id)[_-]?key$`)
)

// listReferenceFields returns the fields of a mapping in a custom resource that name a Secret and its keys. key is that
// of the mapping. Its other fields may be secret, such as a password beside secretName.
func listReferenceFields(key string, mapping map[string]any) []string {
	if mapping["remoteRef"] != nil {
		return []string{"secretKey"}
	}
	hasNameAndKey := mapping["name"] != nil && mapping["key"] != nil && len(mapping) <= 3 && mapping["value"] == nil
	hasSecretName := mapping["secretName"] != nil && strings.HasSuffix(key, "Secret")
	if !hasNameAndKey && !hasSecretName {
		return nil
	}
	var certain, unclear []string
	for field, value := range mapping {
		text, _ := value.(string)
		mayNameKey := text != "" && !looksRandom(text)
		switch {
		case locatorField.MatchString(field), mayNameKey && entryField.MatchString(field):
			certain = append(certain, field)
		case mayNameKey && (unclearField.MatchString(field) || key == field+"Secret"): // Strimzi has passwordSecret.password
			unclear = append(unclear, field)
		}
	}
	if len(certain)+len(unclear) < len(mapping) { // with a field such as create, the mapping may define the Secret
		return certain
	}
	return append(certain, unclear...)
}
