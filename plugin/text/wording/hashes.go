package wording

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

const (
	minHashDigits   = 32 // as in MD5
	shortHashDigits = 12
	digestPrefix    = "@sha256:"
)

// hashCandidate matches whole words, so that no hash is found inside a longer one.
var hashCandidate = regexp.MustCompile(fmt.Sprintf(`(?:%s)?[0-9A-Za-z]{%d,}`, digestPrefix, minHashDigits))

func endsHash(r rune) bool {
	return r > unicode.MaxASCII || !unicode.IsLetter(r) && !unicode.IsDigit(r)
}

// ShortenHashes cuts each long hash in the texts to 12 digits, or to as many as tell them all apart.
// The digest of an image also loses its "sha256:".
func ShortenHashes(texts ...string) []string {
	var hashes []string
	for _, text := range texts {
		for word := range strings.FieldsFuncSeq(text, endsHash) { // much faster than hashCandidate
			if len(word) >= minHashDigits && readHash(word) != "" {
				hashes = append(hashes, word)
			}
		}
	}
	if hashes == nil {
		return texts
	}
	digits := countTellingDigits(hashes)
	out := make([]string, len(texts))
	for i, text := range texts {
		out[i] = hashCandidate.ReplaceAllStringFunc(text, func(word string) string {
			hash := readHash(word)
			switch {
			case len(hash) <= digits:
				return word
			case hash != word:
				return "@" + hash[:digits] + "…"
			}
			return hash[:digits] + "…"
		})
	}
	return out
}

// readHash returns "" for a word that isn't hexadecimal.
func readHash(word string) string {
	hash := strings.TrimPrefix(word, digestPrefix)
	if strings.Trim(hash, "0123456789abcdefABCDEF") != "" {
		return ""
	}
	return hash
}

func countTellingDigits(hashes []string) int {
	slices.Sort(hashes)
	hashes = slices.Compact(hashes)
	digits := shortHashDigits
	for i, hash := range hashes[1:] {
		common := 0
		for common < len(hashes[i]) && hashes[i][common] == hash[common] {
			common++
		}
		digits = max(digits, common+1)
	}
	return digits
}
