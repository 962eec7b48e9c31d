package mask

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// span is a secret part of a text.
type span struct {
	from, to int
	// name tells the spans of one text apart. It is the same in other versions of the text.
	name string
	// isKey is set for a private key, and isCopy if only a Secret shows that the part is secret.
	isKey, isCopy bool
}

// mergeSpans sorts spans, and joins those that overlap.
func mergeSpans(spans []span) (merged []span) {
	slices.SortStableFunc(spans, func(a, b span) int { return cmp.Or(a.from-b.from, b.to-a.to) })
	for _, next := range spans {
		if len(merged) == 0 || merged[len(merged)-1].to <= next.from {
			merged = append(merged, next)
			continue
		}
		last := &merged[len(merged)-1]
		last.isKey = last.isKey || next.isKey
		last.isCopy = last.isCopy || (next.isCopy && next.to > last.to)
		last.to = max(last.to, next.to)
	}
	return merged
}

// replaceSpans needs merged spans.
func replaceSpans(text string, spans []span, replace func(span) string) string {
	var out strings.Builder
	end := 0
	for _, s := range spans {
		out.WriteString(text[end:s.from])
		out.WriteString(replace(s))
		end = s.to
	}
	return out.String() + text[end:]
}

func hideSpans(text string, spans []span) string {
	return replaceSpans(text, spans, func(span) string { return Hidden })
}

// findInAnyText returns the private keys and the passwords of addresses. They are secret wherever they are.
func findInAnyText(text string) []span {
	return slices.Concat(findPrivateKeys(text), findInURLs(text), findInDataSources(text))
}

// findInDocument also returns the values with secret names. Use it for a file or a log.
func findInDocument(text string, manifest *Secrets) []span {
	return mergeSpans(append(findInAnyText(text), findAssignments(text, manifest)...))
}

// keyBlock matches a private key. The begin of a PEM block isn't enough, because scripts and manuals quote it.
var keyBlock = regexp.MustCompile(`-----BEGIN [A-Z0-9 ]*PRIVATE KEY[A-Z ]*-----(?:[^-]|-[^-])*?[A-Za-z0-9+/]{12}(?s:.*?)` +
	`(?:-----END [A-Z0-9 ]*-----|\z)|AGE-SECRET-KEY-1[A-Z0-9]{8,}|PuTTY-User-Key-File(?s:.*?)(?:Private-MAC: *\w+|\z)`)

// minEncodedKeyBytes is less than the base64 of the shortest key.
const minEncodedKeyBytes = 64

func findPrivateKeys(text string) (found []span) {
	if namesPrivateKey(text) {
		for _, match := range keyBlock.FindAllStringIndex(text, -1) {
			found = append(found, span{from: match[0], to: match[1], name: "key", isKey: true})
		}
	}
	for from := 0; from+minEncodedKeyBytes <= len(text); {
		to := skipBase64(text, from)
		if to-from >= minEncodedKeyBytes && hasPrivateKey(text[from:to]) {
			to = len(text) - len(strings.TrimLeft(text[to:], "="))
			found = append(found, span{from: from, to: to, name: "key", isKey: true})
		}
		from = to + 1
	}
	return found
}

// skipBase64 returns the end of the base64 that begins at from. It may be folded over long lines.
func skipBase64(text string, from int) int {
	line := from
	for i := from; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\n' && i-line >= minEncodedKeyBytes:
			line = i + 1
		case !isLetterOrDigit(rune(c)) && c != '+' && c != '/':
			return i
		}
	}
	return len(text)
}

// port matches what follows the host of a URL without a login.
var port = regexp.MustCompile(`^\d+[/,;?]`)

func findInURLs(text string) (found []span) {
	add := func(offset int, spans []span) {
		for _, s := range spans {
			found = append(found, span{from: offset + s.from, to: offset + s.to, name: s.name})
		}
	}
	for end := 0; ; {
		i := strings.Index(text[end:], "://")
		if i < 0 {
			return found
		}
		from := end + i + len("://")
		end = from + endOr(strings.IndexAny(text[from:], " \t\r\n\"`"), len(text)-from)
		add(from, findInParameters(text[from:end]))
		for address := range strings.SplitSeq(text[from:end], "://") { // a word may list several URLs
			add(from, findInLogin(address))
			from += len(address) + len("://")
		}
	}
}

// findInLogin gets a URL without its scheme. People don't escape their passwords, so these may contain / and @.
func findInLogin(address string) []span {
	colon := strings.IndexByte(address, ':')
	first := strings.IndexByte(address, '@')
	if first < 0 {
		return nil
	}
	rest, _, _ := strings.Cut(address[first+1:], "@sha256:")
	rest = rest[:endOr(strings.IndexAny(rest, "?,"), len(rest))]
	end := first + 1 + strings.LastIndexByte(rest, '@')
	user := address[:end]
	hasPassword := 0 <= colon && colon < end
	if hasPassword {
		user = address[:colon]
	}
	if strings.ContainsAny(user, "/[?") {
		return nil
	}
	if len(user) > maxUserBytes && looksRandom(user) && !isReference(user) {
		return []span{{to: end, name: "login"}}
	}
	password := address[min(colon+1, end):end]
	if !hasPassword || password == "" || port.MatchString(password) || variable.MatchString(password) || password == "%s" {
		return nil
	}
	return []span{{from: colon + 1, to: end, name: user}}
}

func findInParameters(address string) (found []span) {
	if !strings.Contains(address, "=") {
		return nil
	}
	for _, match := range urlParameter.FindAllStringSubmatchIndex(address, -1) {
		name := address[match[2]+1 : match[3]]
		value := strings.TrimRight(address[match[4]:match[5]], `',)\`)
		isSignature := signature.MatchString(address[match[2]:match[3]]) && looksRandom(value) && !isReference(value)
		if isSignature || isPassword([]string{name}, value, nil) {
			found = append(found, span{from: match[4], to: match[4] + len(value), name: name})
		}
	}
	return found
}
