package wording

import (
	"regexp"
	"slices"
	"strings"
)

const (
	shortHashDigits = 12
	digestPrefix    = "@sha256:"
)

// hashCandidate matches whole words, so that no hash is found inside a longer one. MD5 has 32 digits.
var hashCandidate = regexp.MustCompile(`(?:` + digestPrefix + `)?[0-9A-Za-z]{32,}`)

// ShortenHashes cuts each long hash in the texts to 12 digits, or to as many as tell them all apart.
// The digest of an image also loses its "sha256:".
func ShortenHashes(texts ...string) []string {
	var hashes []string
	for _, text := range texts {
		for _, word := range hashCandidate.FindAllString(text, -1) {
			hashes = append(hashes, readHash(word))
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
