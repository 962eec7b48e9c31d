package mask

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// No list of places has every token. This file recognises a random text by its look: many of its neighbouring characters
// never follow each other in a word.

const (
	// minRandomBytes is the length from which a text is hidden by its look.
	minRandomBytes = 20
	// tokenSigns may be a part of a token or a generated password. They also separate the words of paths and names.
	tokenSigns = "+/_-!#$&*@^~"
	// A name has up to 30 % of odd pairs. Random lower-case letters have 65 %, and random text with capitals 80 %.
	minOddPercentOfPiece = 40
	minOddPercentOfChain = 50
)

// followers has the letters that usually follow each letter from a to z. These 240 pairs are 95 % of those in the
// words of this manual, of the Kubernetes API and of Go's network packages.
var followers = [...]string{
	"bcdgiklmnprstuvy", "aeilorsu", "acehiklorstu", "adeilorsu", "acdefgilmnpqrstvwx", "aefiloru", "aehinorsu", "aeiot",
	"abcdefglmnoprstvz", "", "eis", "adeilostuy", "abeimopsu", "acdefginostuv", "abcdgiklmnoprstuvw", "aehiloprstu", "u",
	"acdegiklmnorstuvy", "acehiklopstuy", "acehiloprstuy", "abcefgilmnprst", "aei", "aehinors", "pt", "ps", "e",
}

// publicCode matches the texts that look random, and are meant to be read.
var publicCode = regexp.MustCompile(strings.Join([]string{
	`-----BEGIN [A-Z ]*(CERTIFICATE|PUBLIC KEY|PARAMETERS)[A-Z ]*-----[^-]*-----END`,
	`LS0tLS1CRUdJTiB(DRVJUSUZJQ0FURS|QVUJMSUMgS0VZ)[A-Za-z0-9+/]*`, // the same in base64
	`AAAA([BC]3NzaC1|E2VjZHNh)[A-Za-z0-9+/]*`,                      // a public key of SSH
	`\b(?i:sha\d{1,3}|md5|h1)[-:=/][\w+/-]+`,                       // a digest
	`[[:xdigit:]]{8}(-[[:xdigit:]]{4}){3}-[[:xdigit:]]{12}`,        // a UUID
	`applyset-[\w-]{43}-v1`,
}, "|"))

// findRandomTexts returns the parts of a text that look like tokens.
func findRandomTexts(text string) []span {
	if len(scanChains(text)) == 0 { // most texts need no regular expression
		return nil
	}
	return scanChains(publicCode.ReplaceAllStringFunc(text, func(code string) string { return strings.Repeat(" ", len(code)) }))
}

// scanChains judges each chain of the text. A chain has pieces of letters and digits, with tokenSigns between them.
// Any other character ends it, and so does a word or a checksum.
func scanChains(text string) (found []span) {
	if len(text) < minRandomBytes {
		return nil
	}
	chain := make([]span, 0, 16)
	for from := 0; from <= len(text); from++ {
		to := from
		for to < len(text) && isLetterOrDigit(rune(text[to])) {
			to++
		}
		isReadable := isWord(text[from:to]) || isChecksum(text[from:to])
		if to > from && !isReadable {
			chain = append(chain, span{from: from, to: to})
		}
		if isReadable || to == len(text) || strings.IndexByte(tokenSigns, text[to]) < 0 {
			found = append(found, judgeChain(text, chain)...)
			chain = chain[:0]
		}
		from = to
	}
	return found
}

// judgeChain returns a chain that is random as a whole, or else its random pieces. Names have short pieces too, so a whole
// chain also needs the capitals of base64.
func judgeChain(text string, chain []span) (found []span) {
	if len(chain) == 0 || chain[len(chain)-1].to-chain[0].from < minRandomBytes {
		return nil
	}
	whole := text[chain[0].from:chain[len(chain)-1].to]
	const minBytesPerPiece = 4
	hasLongPieces := len(chain) > 1 && len(whole) >= len(chain)*minBytesPerPiece
	if hasLongPieces && hasEvenCases(whole) && measureOddPercent(whole) >= minOddPercentOfChain {
		return []span{trimShortPieces(text, chain)}
	}
	for _, piece := range chain {
		if isRandomPiece(text[piece.from:piece.to]) {
			found = append(found, piece)
		}
	}
	return found
}

func isRandomPiece(piece string) bool {
	if len(piece) < minRandomBytes {
		return false
	}
	return measureOddPercent(piece) >= minOddPercentOfPiece || (isHexadecimal(piece) && hasLettersAndDigits(piece))
}

// trimShortPieces keeps pieces such as api and v1 visible at both ends of a chain.
func trimShortPieces(text string, chain []span) span {
	isShort := func(s span) bool {
		return s.to-s.from < minWordBytes && !strings.ContainsFunc(text[s.from:s.to], unicode.IsUpper)
	}
	for len(chain) > 1 && isShort(chain[0]) {
		chain = chain[1:]
	}
	for len(chain) > 1 && isShort(chain[len(chain)-1]) {
		chain = chain[:len(chain)-1]
	}
	return span{from: chain[0].from, to: chain[len(chain)-1].to}
}

const minWordBytes = 4

// isWord reports whether a piece has letters of one case after its first one, which read like a word.
func isWord(piece string) bool {
	const maxOddPercent = 25
	isOfLetters := len(piece) >= minWordBytes && !strings.ContainsFunc(piece, unicode.IsDigit)
	return isOfLetters && measureOddPercent(piece) <= maxOddPercent && !hasMixedCase(piece[1:])
}

// isChecksum reports whether a piece has the length and the digits of a usual hash. git describe puts a g before a commit.
func isChecksum(piece string) bool {
	piece = strings.TrimPrefix(piece, "g")
	return slices.Contains([]int{32, 40, 56, 64, 96, 128}, len(piece)) && isHexadecimal(piece)
}

func isHexadecimal(piece string) bool { return strings.Trim(piece, "0123456789abcdefABCDEF") == "" }

// hasEvenCases reports whether each case has at least a sixth of the letters.
func hasEvenCases(text string) bool {
	var upper, lower int
	for _, c := range text {
		switch {
		case unicode.IsUpper(c):
			upper++
		case unicode.IsLower(c):
			lower++
		}
	}
	return upper > 0 && 6*min(upper, lower) >= upper+lower
}

// measureOddPercent returns the share of odd pairs among the neighbouring letters and digits.
func measureOddPercent(text string) int {
	var pairs, odd int
	for i := 1; i < len(text); i++ {
		if !isLetterOrDigit(rune(text[i-1])) || !isLetterOrDigit(rune(text[i])) {
			continue
		}
		pairs++
		if isOddPair(text[i-1], text[i]) {
			odd++
		}
	}
	return 100 * odd / max(pairs, 1)
}

func isOddPair(first, second byte) bool {
	const lowerBit = 'a' - 'A'
	switch {
	case first == second:
		return false
	case !isLetter(first) || !isLetter(second):
		return isLetter(first) != isLetter(second)
	case first&lowerBit != 0 && second&lowerBit == 0:
		return true
	}
	return strings.IndexByte(followers[(first|lowerBit)-'a'], second|lowerBit) < 0
}
