package readiness

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// meaning is what a word in a status says about its object. A higher one wins.
type meaning int

const (
	neutral meaning = iota
	success
	suspension
	progress
	needsPerson
	failure
)

var vocabulary = map[meaning][]string{
	success: strings.Fields(`accepted active admitted applied available bound complete completed deployed established
		green healthy installed ok online programmed provisioned ready reconciled resolved running succeeded success
		successful synced valid`),
	suspension: strings.Fields(`hibernated hibernating paused stopped suspended`),
	progress: strings.Fields(`applying awaiting bootstrapping building configuring creating deploying expanding finalising finalizing
		init initialising initialization initializing inprogress installing issuing migrating modifying pending preparing
		processing progress progressing promoting provisioning queued reconciling recovering red resizing restarting
		restoring rolling scaling starting stopping submitted syncing unavailable unready updating upgrading waiting`),
	needsPerson: strings.Fields(`approval`),
	failure: strings.Fields(`aborted broken conflict conflicted crash crashed degraded denied err error errored errors exceeded
		fail failed failing failure faulted invalid lost misconfigured rejected unhealthy unrecoverable`),
}

// passiveWords are the words of progress that don't say that an operator is at work.
var passiveWords = strings.Fields(`awaiting pending queued red submitted unavailable unready waiting`)

// namesWork reports whether a phase or a reason is like Provisioning, and not like Pending or WaitingForInit.
func namesWork(text string) bool {
	words := splitWords(text)
	isPassive := func(word string) bool { return slices.Contains(passiveWords, word) }
	isProgress := func(word string) bool { return lookUp(word) == progress }
	return readMeaning(text) == progress && slices.ContainsFunc(words, isProgress) && !slices.ContainsFunc(words, isPassive)
}

var capitalizedWord = regexp.MustCompile(`[A-Z][a-z]`)

// splitWords splits texts such as DNSNotReady, CREATE_FAILED and "in progress" into words in lower case.
func splitWords(text string) []string {
	text = capitalizedWord.ReplaceAllString(text, " $0")
	return strings.FieldsFunc(strings.ToLower(text), func(r rune) bool { return !unicode.IsLetter(r) })
}

// maxWords is the length from which a text is a sentence, whose single words say little.
const maxWords = 8

// readMeaning returns the meaning of a phase, or of the type or the reason of a condition.
func readMeaning(text string) meaning {
	words := splitWords(text)
	if len(words) > maxWords {
		return neutral
	}
	found := neutral
	isNegated := false
	for _, word := range words {
		own := lookUp(word)
		switch {
		case word == "no" || word == "not" || word == "without":
			isNegated = true
		case isNegated && (own == success || word == "found"):
			found = max(found, progress)
		case isNegated:
		case own == success && found == progress && isEnding(word): // as in ProvisioningComplete
			found = success
		default:
			found = max(found, own)
		}
	}
	return found
}

func isEnding(word string) bool {
	return strings.HasPrefix(word, "complete") || strings.HasPrefix(word, "succe")
}

func lookUp(word string) meaning {
	for m, words := range vocabulary {
		if slices.Contains(words, word) {
			return m
		}
	}
	return neutral
}
