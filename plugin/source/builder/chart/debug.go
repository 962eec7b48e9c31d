package chart

import (
	"encoding/json"
	"fmt"
	"strings"
)

// Nelm's include_debug and tpl_debug are include and tpl, and also log their result. The engine
// doesn't export these two functions, so the calls are rewritten: "tpl_debug A B" becomes
// "tpl A B | tazunaDebug `tpl_debug`".
const (
	debugSuffix = "_debug"
	debugFunc   = "tazunaDebug"
)

// DebugFunc receives the output of a debug function. The text may contain secrets.
type DebugFunc func(function, text string)

// funcs returns the template functions. A nil DebugFunc discards the output.
func (log DebugFunc) funcs() map[string]any {
	return map[string]any{
		"printf_debug": func(format string, args ...any) string {
			if log != nil {
				log("printf_debug", fmt.Sprintf(format, args...))
			}
			return ""
		},
		"dump_debug": func(value any) string {
			if log != nil {
				log("dump_debug", dump(value))
			}
			return ""
		},
		debugFunc: func(function, result string) string {
			if log != nil {
				log(function, result)
			}
			return result
		},
	}
}

func dump(value any) string {
	var text strings.Builder
	encoder := json.NewEncoder(&text)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", "  ")
	if err := encoder.Encode(value); err != nil {
		return fmt.Sprintf("%T: %v", value, err)
	}
	return text.String()
}

// rewriteDebugCalls rewrites include_debug and tpl_debug in a template. All lines keep their numbers.
func rewriteDebugCalls(text string) string {
	if !strings.Contains(text, debugSuffix) {
		return text
	}
	return rewriteActions(text, rewriteDebugAction)
}

// rewriteDebugAction rewrites the action at the start of text, and returns the text after it.
func rewriteDebugAction(out *strings.Builder, text string) string {
	pending := map[int]string{} // the unfinished call at each depth of parentheses
	depth := 0
	for token := ""; text != "" && token != "}}"; text = text[len(token):] {
		token = actionToken.FindString(text)
		endsCall := token == "|" || token == ")" || token == "}}" || strings.HasPrefix(text, "-}}")
		function := pending[depth]
		if function != "" && endsCall {
			fmt.Fprintf(out, " | %s `%s` ", debugFunc, function)
			delete(pending, depth)
		}
		switch token {
		case "include_debug", "tpl_debug":
			pending[depth] = token
			fmt.Fprintf(out, "%-*s", len(token), strings.TrimSuffix(token, debugSuffix)) // keeps the columns
			continue
		case "(":
			depth++
		case ")":
			depth--
		}
		out.WriteString(token)
	}
	return text
}
