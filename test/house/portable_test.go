package house

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
)

const (
	// commandStart matches the text before the name of a program, also in a string of Go.
	commandStart = "(^|[;|&()`\"']|[^{]\\{ |\\\\n|\\b(exec|waitfor|xargs|if|then|else|do|while|until) )\\s*(! )?"
	// anyFlags matches the flags before the flag that a form is about.
	anyFlags = `( -\S+)*`
	// anyArguments matches a command's arguments up to a pipe.
	anyArguments = `([^|]|\S\|)*`
)

// unportableForm is shell code that fails with the programs of macOS or with its bash 3.2.
type unportableForm struct {
	pattern string
	bad     string
	// good does the same as bad everywhere. test/e2e/doc.go describes the commands of scripts.
	good string
}

var unportableForms = []unportableForm{
	{`\bsed( -e ('[^']*'|\S+)| -\w+)* -[nE]*i`, `exec sed -e s/a/b/ -i.bak file`, `replace a b file`},
	{`\bsed` + anyFlags + ` -[nE]*[rsz]`, `sed -nr 's/a+/b/p'`, `sed -nE 's/a+/b/p'`},
	{`\bsed ` + anyArguments + `\\[|+?swb]`, `sed -n '/a\|b/p'`, `sed -En '/a|b/p'`},
	{`\bsed .*\bs/[^/]*/[^/]*\\[nt][^/]*/`, `sed 's/$/\nb/'`, `awk '{ print; print "b" }'`},
	{`\bsed` + anyFlags + ` ['"](\d+|\$|/[^/]*/)[aic] `, `sed '1i first' file`, `echo first; cat file`},
	{`\bgrep( -[a-z]+)* ('[^']*|"[^"]*)\\[|+?]`, `grep -q 'a\|b'`, `grep -Eq 'a|b'`},
	{`\bgrep` + anyFlags + ` -\w*P`, `grep -oP '\d+'`, `grep -oE '[0-9]+'`},
	{`\bRS ?= ?"(\\.|[^"\\]){2,}"|\bgensub\(`, `awk 'BEGIN { RS = "---\n" }'`, `awk 'BEGIN { RS = "@" }'`},
	{commandStart + `stat -`, `exec stat -c %a file`, `mode 600 file`},
	{commandStart + `timeout (-|[\d$]\S* [\w"$./])`, `yes | timeout 20 cat`, `yes | time-limit 20s cat`},
	{commandStart + `(sha\d+|md5)sum($|[;)]| [^}])`, `ls | xargs sha256sum`, `ls | xargs sha256-hex`},
	{commandStart + `script -\w*c`, `exec script -eqc ls typescript`, `on-terminal ls`},
	{commandStart + `zcat\b`, `zcat file.gz`, `gunzip <file.gz`},
	{commandStart + `(tac|shuf|nproc|setsid|flock)($|[ )])`, `$(nproc)`, `$(getconf _NPROCESSORS_ONLN)`},
	{commandStart + `(realpath |readlink -[efm])`, `$(readlink -f dir)`, `$(cd dir && pwd -P)`},
	{commandStart + `(sed|cp|mv|rm|ln|mkdir|mktemp|cut|date|wc|xargs)` + anyFlags + ` --\w`, `mkdir --parents a/b`, `mkdir -p a/b`},
	{commandStart + `(cp|mv|ln)` + anyFlags + ` -\w*[tTu]`, `cp -RT a b`, `cp -R a/. b`},
	{`\bbase64 (-w|--wrap)`, `base64 -w0`, `base64 | tr -d '\n'`},
	{`\bdate` + anyFlags + ` (-d|\S*%\d?N)`, `$(date +%s%N)`, `$(date +%s)-$$`},
	{`\bpaste( -\w*d ?\S| -s)+ *($|[|)>;])`, `ls | paste -sd, | cat`, `ls | paste -sd, - | cat`},
	{`\bhead -[nc] ?(-\d|\d+[kKMG])`, `head -n -1`, `sed '$d'`},
	{`\bsleep (infinity|[\d.]+[smh]\b)`, `sleep 1m`, `sleep 60`},
	{commandStart + `find (-[a-z]{2}|.* -(printf|regextype|executable))`, `find -name a`, `find . -name a`},
	{`\becho -[neE]+ `, `echo -n a`, `printf %s a`},
	// The wc of macOS prints spaces before its number.
	{`\bwc -[clw][^|)]*($|\)" !?=)|\bexec wc |echo "[^"]*\bwc -[clw][^|)]*\)`, `[ "$(wc -l <a)" = 2 ]`, `[ "$(wc -l <a | tr -d ' ')" = 2 ]`},
	{`\$\{\w+\[-\d`, `${a[-1]}`, `${a[${#a[@]}-1]}`},
	{`\$\{\w+(,,?|\^\^?|@\w)\}`, `${name,,}`, `echo "$name" | tr A-Z a-z`},
	{commandStart + `(wait -n|mapfile|readarray|coproc|shopt -s globstar|(declare|local) -[Agn])\b`, `mapfile -t a`, `while read -r line; do a+=("$line"); done`},
	{` (\|& |&>>|;;&)`, `make |& cat`, `make 2>&1 | cat`},
	// The path of a socket has at most 103 bytes.
	{`--socket[ =]"?\$\{?(WORK|TMPDIR|HOME|PWD)`, `--socket $WORK/s`, `--socket s`},
}

// linuxOnly lists the beginnings of paths whose code needn't run on macOS.
var linuxOnly = []string{
	"test/house/portable_test.go", // the bad examples
	"test/argo/",                  // needs a network namespace
	"test/node/",                  // runs in containers
	"test/tools/wine.sh",
}

// exemptLine matches comments, lines for Linux alone, and lines that fall back to shasum.
var exemptLine = regexp.MustCompile(`^\s*(#|//|\[linux\])|(#|//) only on Linux$|shasum -a`)

// scriptAssertion matches the commands of scripts that take a regular expression of Go.
var scriptAssertion = regexp.MustCompile(`^(\[\S+\] )*(! )?(grep|stdout|stderr|replace) `)

func TestShellCodeIsPortable(t *testing.T) {
	files := textFiles(t)
	places := map[string][]string{} // many lines occur in several files
	for _, name := range namesOf(files, "") {
		for number, line := range findShellLines(name, files[name]) {
			places[line] = append(places[line], fmt.Sprintf("%s:%d", name, number))
		}
	}
	for _, form := range unportableForms {
		pattern := regexp.MustCompile(form.pattern)
		// A pattern that starts with a word is searched much faster.
		word := strings.TrimPrefix(form.pattern, commandStart)
		quick := regexp.MustCompile(strings.TrimPrefix(word, `\b`))
		for line, where := range places {
			if quick.MatchString(line) && pattern.MatchString(line) {
				t.Errorf("%s isn't portable: write `%s`, not `%s`\n%s", where, form.good, form.bad, line)
			}
		}
	}
}

// findShellLines returns the lines of a file that a shell may run, by their numbers.
func findShellLines(name, content string) map[int]string {
	lines := map[int]string{}
	if !hasShellCode(name, content) {
		return lines
	}
	inScript := path.Ext(name) == ".txtar"
	for i, line := range strings.Split(content, "\n") {
		if strings.HasPrefix(line, "-- ") {
			inScript = false
		}
		isAssertion := inScript && scriptAssertion.MatchString(line)
		if !isAssertion && !exemptLine.MatchString(line) {
			lines[i+1] = line
		}
	}
	return lines
}

func hasShellCode(name, content string) bool {
	if slices.ContainsFunc(linuxOnly, func(prefix string) bool { return strings.HasPrefix(name, prefix) }) {
		return false
	}
	if strings.HasSuffix(name, "_linux_test.go") {
		return false
	}
	switch path.Ext(name) {
	case ".sh", ".txtar":
		return true
	case ".go":
		return strings.HasSuffix(name, "_test.go") || strings.HasPrefix(name, "test/")
	case ".md": // test/e2e runs the commands in the documents
		return name == "README.md" || strings.HasPrefix(name, "docs/")
	default:
		return name == "Makefile" || strings.HasPrefix(content, "#!")
	}
}

func TestUnportableFormsMatchOnlyBadExamples(t *testing.T) {
	for _, form := range unportableForms {
		pattern := regexp.MustCompile(form.pattern)
		assert.Regexp(t, pattern, form.bad)
		for _, other := range unportableForms {
			assert.NotRegexp(t, pattern, other.good)
		}
	}
}

func TestFindShellLines(t *testing.T) {
	const script = "# comment\nexec ls\n! grep a file\n[linux] exec ls\n-- run.sh --\ngrep a file"
	assert.Equal(t, map[int]string{2: "exec ls", 5: "-- run.sh --", 6: "grep a file"}, findShellLines("a.txtar", script))
	for _, name := range []string{".ci/run", "demo/demo.sh", "plugin/a_test.go", "test/bench/a.go", "docs/a.md"} {
		assert.Equal(t, map[int]string{2: "ls"}, findShellLines(name, "#!/bin/sh\nls"), name)
	}
}
