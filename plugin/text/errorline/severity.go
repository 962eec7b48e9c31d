package errorline

import (
	"cmp"
	"regexp"
	"strings"
)

// severity says how surely a line reports an error.
type severity int

const (
	ordinary  severity = iota
	harmless           // a warning, an error that the program tolerates, or a consequence of its end
	complaint          // it has no level, but a word such as "cannot"
	failure
	fatal
)

const levelNames = `trace|debug|info|notice|warn|warning|err|error|severe|crit|critical|alert|emerg|fatal|panic`

var (
	// levelField matches JSON and logfmt.
	levelField = regexp.MustCompile(`(?i)\b(?:level|lvl|severity|level_?name)"?[=:] ?"?(\w+)`)
	// levelWord matches the letter of klog, a level in upper case, and one in any case before a separator.
	levelWord = regexp.MustCompile(`^([IWEF])\d{4} |\b(` + strings.ToUpper(levelNames) + `)\b|(?i:\b(` + levelNames + `)(?: error|[:\]\t]))`)
	// levels also has the numbers of pino and Monolog.
	levels = map[string]severity{
		"trace": ordinary, "debug": ordinary, "info": ordinary, "information": ordinary, "notice": ordinary, "i": ordinary,
		"10": ordinary, "20": ordinary, "30": ordinary, "100": ordinary, "200": ordinary, "250": ordinary,
		"warn": harmless, "warning": harmless, "w": harmless, "40": harmless, "300": harmless,
		"err": failure, "error": failure, "severe": failure, "e": failure, "50": failure, "400": failure,
		"crit": fatal, "critical": fatal, "alert": fatal, "emerg": fatal, "emergency": fatal, "fatal": fatal, "panic": fatal,
		"f": fatal, "60": fatal, "500": fatal, "550": fatal, "600": fatal,
	}

	// exception matches "KeyError: …", and Ruby's "… (KeyError)".
	exception = regexp.MustCompile(`(Error|Exception)( \[\w+\])?(:|$)|:\d+:in .* \([A-Z][\w:]*\)$`)
	uncaught  = regexp.MustCompile(`(?i)^exception in thread "main"|\buncaught\b|\bunhandled (exception|rejection)|segmentation fault`)
	banner    = regexp.MustCompile(`^\*{3} `)

	problemWords = regexp.MustCompile(`(?i)(error|exception)\b|\b(fatal|panic|fail(s|ed|ure)?|cannot|can't|could not|couldn't|unable|` +
		`invalid|illegal|bad|wrong|unknown|unrecognized|unsupported|unexpected|undefined|missing|required|must|no such|no space|` +
		`not (found|set|defined|permitted|allowed)|does(n't| not) exist|denied|forbidden|unauthorized|refuse[ds]|unreachable|` +
		`unavailable|timed out|exceeded|out of memory|already in use|read-only file system)\b`)
	// tolerated matches a problem after which the program continues.
	tolerated = regexp.MustCompile(`(?i)\b(continuing|ignor(ed|ing)|skipp(ed|ing)|falling back|using (the )?defaults?|non-fatal)\b`)
	// aftermath matches the report of a launcher, and a problem during the shutdown.
	aftermath = regexp.MustCompile(`(?i)\bexit(ed|ing)?( with)? (code|status)|terminated by signal|^npm (ERR!|error)|^make.*\*\*\*|` +
		`failed to boot|\b(to|not|error|while|during) (flush|clos(e|ing)|stop|shut(ting)? ?down|clean ?up)`)
	// repetition matches the last of several attempts. The earlier ones have the reason.
	repetition = regexp.MustCompile(`(?i)\bstill (cannot|can't|could not)\b`)
	// conclusion matches an error without details of its own. A server logs them just before it.
	conclusion = regexp.MustCompile(`(?i)((could not|cannot|can't|failed to) (load|start)[^:]*|contains errors|aborting|exiting)\W*$`)
	// shutdown matches a line of a program that no longer does its work.
	shutdown = regexp.MustCompile(`(?i)\b(shut(ting)? ?down|stop(ping|ped)|clos(ing|ed)|flush(ing|ed)|drain(ing|ed)|clean(ing|ed)? ?up|` +
		`terminat(ing|ed)|releas(ing|ed)|disconnect(ing|ed)|exit(ing|ed)?)\b`)
)

// readLevel returns the level that a logger has given a line.
func readLevel(line string) (level severity, found bool) {
	for _, pattern := range []*regexp.Regexp{levelField, levelWord} {
		match := pattern.FindStringSubmatch(line)
		if match == nil {
			continue
		}
		level, found = levels[strings.ToLower(cmp.Or(match[1:]...))]
		if found {
			return level, true
		}
	}
	return ordinary, false
}

// rateLine prefers the level of a line to its words.
func rateLine(line string) severity {
	level, hasLevel := readLevel(line)
	switch {
	case hasLevel && level == ordinary:
		return ordinary
	case uncaught.MatchString(line):
		return fatal
	case banner.MatchString(line) && level > complaint: // the details follow such a banner
		return complaint
	case hasLevel && (level > harmless || problemWords.MatchString(line)):
		return level
	case exception.MatchString(line):
		return failure
	case problemWords.MatchString(line):
		return complaint
	}
	return ordinary
}
