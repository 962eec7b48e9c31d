// Package flow finds the values that templates read, and the settings that they run as a template.
//
// The template function tpl renders a text like a part of the template. If that text comes from
// the settings, their author can read all data that the template passes to tpl. That is often
// the root object, which has the credentials of the registry.
//
// # Data flow
//
//	fs.FS ── read ──► trees of text/template/parse ── run ──► Calls, with file and line
//
// The package doesn't render anything. frame walks through the trees like the template engine.
// For each expression, it stores only the origin of the content: a path below the root, a dict
// with known keys, or a combination of values. It follows variables, with, range, pipelines and
// included templates.
//
// # What always holds
//
//   - Unclear cases aren't reported. These are computed names, methods of objects, and
//     templates that can't be parsed.
//   - Both branches of a condition are analysed. The body of a loop is analysed once.
//   - The amount of work is limited, however templates call each other.
package flow
