package e2e

import (
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

// shortestLeak is the number of consecutive bytes of a secret that counts as a leak.
const shortestLeak = 4

// secrets generates secret values and finds them in texts.
type secrets struct {
	random *rand.Rand
	// runs maps every run of shortestLeak characters in a secret, raw and in base64, to the secret.
	runs map[string]string
	// public has the runs that also occur in public texts.
	public map[string]bool
}

func newSecrets(seed uint64) *secrets {
	return &secrets{random: rand.New(rand.NewPCG(seed, 7)), runs: map[string]string{}, public: map[string]bool{}}
}

// letters are chosen so that four of them in a row don't occur in words, hashes or names.
const letters = "QXZJKVWY"

func (s *secrets) word(n int) string {
	var out strings.Builder
	for range n {
		out.WriteByte(letters[s.random.IntN(len(letters))])
	}
	return out.String()
}

// next returns a new secret in one of several typical formats.
func (s *secrets) next() string {
	w := s.word
	shapes := []string{
		w(20),
		w(4),
		w(8) + "\n" + w(5) + "\n",
		`{"` + w(3) + `":"` + w(9) + `","` + w(4) + `":["` + w(6) + `"]}`,
		w(3) + "://" + w(4) + ":" + w(6) + "@" + w(5) + "/" + w(3) + "?" + w(4) + "=" + w(5) + "%2F" + w(3),
		base64.StdEncoding.EncodeToString([]byte(w(15))),
		"-----" + w(3) + " " + w(4) + "-----\n" + w(16) + "\n" + w(16) + "==\n-----" + w(3) + "-----",
		w(3) + `"` + w(4) + `\` + w(4) + "'" + w(3) + "\t" + w(3) + "<" + w(2) + ">" + w(4) + "&" + w(4),
		w(4) + ": " + w(4) + " # " + w(5) + "\n- " + w(4),
	}
	return s.keep(shapes[s.random.IntN(len(shapes))])
}

// keep adds a value to the secrets.
func (s *secrets) keep(value string) string {
	for i := range len(value) {
		s.add(value, i, value[i:min(i+shortestLeak, len(value))], value)
	}
	// Add the base64 text for each of the three alignments that the value may have in a longer
	// text.
	for shift := range 3 {
		encoded := base64.RawStdEncoding.EncodeToString(append(make([]byte, shift), value...))
		from, to := []int{0, 2, 3}[shift], len(encoded)
		if (len(value)+shift)%3 != 0 {
			to-- // the last character also depends on the next byte
		}
		for i := from; i+shortestLeak <= to; i++ {
			first, last := i*6/8-shift, (i*6+shortestLeak*6-1)/8-shift
			s.add(encoded, i, value[max(first, 0):min(last+1, len(value))], value)
		}
	}
	return value
}

// keepDockerConfig returns a Docker configuration in base64, and adds its login to the secrets. The part
// with the host isn't added: its port is random, so its runs may spell a part of any word.
func (s *secrets) keepDockerConfig(host, login string) string {
	head := fmt.Sprintf(`{"auths":{%q:{"auth":"`, host)
	auth := s.keep(base64.StdEncoding.EncodeToString([]byte(login)))
	config := base64.StdEncoding.EncodeToString([]byte(head + auth + `"}}}`))
	s.keep(config[base64.StdEncoding.EncodedLen(len(head)):])
	return config
}

// generated matches the runs that occur by chance in UIDs, hashes, times and generated names.
var generated = regexp.MustCompile(`^([\da-f-]+|[\dTZ:-]+|[bcdfghj-np-tv-xz24-9-]+)$`)

// add adds a run of a text that reveals bytes of a value. It ignores runs that are mostly
// punctuation, such as in JSON, and runs that the cluster may generate.
func (s *secrets) add(text string, at int, bytes, value string) {
	if at+shortestLeak > len(text) || lettersIn(bytes) <= shortestLeak/2 {
		return
	}
	if run := text[at : at+shortestLeak]; !s.public[run] && !generated.MatchString(run) {
		s.runs[run] = value
	}
}

// lettersIn counts the letters in a run.
func lettersIn(run string) int {
	n := 0
	for i := range len(run) {
		if c := run[i] | 0x20; 'a' <= c && c <= 'z' {
			n++
		}
	}
	return n
}

// publish marks all runs of a text as public.
func (s *secrets) publish(text string) {
	for i := 0; i+shortestLeak <= len(text); i++ {
		s.public[text[i:i+shortestLeak]] = true
	}
}

// leak returns a description of a secret in a text, or "" if the text has no secret.
func (s *secrets) leak(text string) string {
	for i := 0; i+shortestLeak <= len(text); i++ {
		value, ok := s.runs[text[i:i+shortestLeak]]
		if !ok {
			continue
		}
		return fmt.Sprintf("%q of %q, in: …%s…", text[i:i+shortestLeak], value, text[max(0, i-200):min(len(text), i+200)])
	}
	return ""
}

func TestLeakSearchIgnoresGeneratedIdentifiers(t *testing.T) {
	t.Parallel()
	s := newSecrets(1)
	login := s.keep("cm9ib3Q6S1FYWEpWWldLWVpW") // one of its base64 forms contains 205a
	assert.Empty(t, s.leak(`"uid":"6205a6ba-179c-4f79-ae8c-ba92a8d8a1ab"`))
	assert.NotEmpty(t, s.leak(login))
	for _, prefix := range []string{"", "a", "ab"} {
		assert.NotEmpty(t, s.leak(base64.StdEncoding.EncodeToString([]byte(prefix+login))))
	}
}

func TestLeakSearchIgnoresThePortOfARegistry(t *testing.T) {
	t.Parallel()
	s := newSecrets(1)
	config := s.keepDockerConfig("127.0.0.1:46229", "robot:KQXXJVZWKYZV") // encoded twice, this port contains lNam
	assert.Empty(t, s.leak("ExternalName"))
	assert.NotEmpty(t, s.leak(config))
	assert.NotEmpty(t, s.leak(base64.StdEncoding.EncodeToString([]byte(config))))

	other := newSecrets(1)
	other.keepDockerConfig("127.0.0.1:33001", "robot:KQXXJVZWKYZV")
	assert.Equal(t, s.runs, other.runs)
}
