package mask

import "strings"

func isLetter(c byte) bool {
	return 'a' <= c && c <= 'z' || 'A' <= c && c <= 'Z'
}

func commonWords() map[string]bool {
	words := map[string]bool{}
	for _, word := range strings.Fields(vocabulary) {
		words[word] = true
	}
	return words
}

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
