package mask

import (
	"slices"
	"strings"
	"sync"
	"unicode/utf8"
)

func isLetter(c byte) bool {
	return ('a' <= c && c <= 'z') || ('A' <= c && c <= 'Z')
}

func hasLettersAndDigits(word string) bool {
	return strings.ContainsAny(word, "0123456789") && strings.ToLower(word) != strings.ToUpper(word)
}

// isCommon reports whether a text only consists of common words, short numbers and punctuation.
func isCommon(text string) bool {
	for word := range strings.FieldsFuncSeq(text, func(r rune) bool {
		return r < utf8.RuneSelf &&
			!isLetter(byte(r)) &&
			(r < '0' || r > '9')
	}) {
		if len(word) >= minSecretBytes && !slices.Contains(commonWords(), strings.ToLower(word)) {
			return false
		}
	}
	return true
}

var commonWords = sync.OnceValue(func() []string { return strings.Fields(vocabulary) })

// vocabulary lists common words of messages and configuration files. Without these
// words, a message would be unreadable. Their presence in a configuration reveals
// nothing.
const vocabulary = `
	address admin admission already annotation annotations apiversion apply array base64
	because boolean byte bytes cannot client cluster config configmap conflict conflicts
	connect connection container context convert create data database debug decode decoding
	default denied deployment development disable disabled does enable enabled error exceeded
	exists expected failed false field fields file files first forbidden found from handler
	have host hostname http https illegal immutable info input into invalid item items json
	kind label labels latest length level limit list local localhost logging long longer
	managed manager manifest master maximum metadata missing mode must mysql name namespace
	namespaces near none null number object objects only opaque password path patch permitted
	port postgres postgresql prefer primary private production public quota read redis
	refused registry request require required resource root secret secrets server service
	servers should spec staging status strict string stringdata struct subresource supported
	system template test timeout token true type unable unexpected unknown unmarshal
	unsupported update user username valid validation value values version warn warning
	webhook when while with yaml
`
