// Package skeleton creates the files of a new application package.
//
// Example returns the embedded files in files/. FromChart returns the files of a chart, the
// embedded files in wrapper/, and a generated package.yaml and settings schema. Both replace
// PACKAGE_NAME in embedded files by the name of the package. Write puts the files in a directory.
//
// What always holds:
//
//   - The example is a complete package. Lint has no findings, the templates render, and the
//     hook runs with examples/objects.yaml.
//   - Existing files are never changed. The directory must be new or empty.
//   - A wrapped chart keeps its templates and defaults. It only uses features of Helm and of the
//     package format, so the controller treats it like any other package.
//   - The same input always produces the same bytes.
//
// To change new packages, edit the files in files/. They are examples for authors. Each file
// shows one feature, and explains it in a comment.
package skeleton
