// Package fields reads and changes single fields of an object's body.
//
// A [Value] is a JSON value that may be missing, which isn't the same as null. A path has the same
// form as in managedFields. An element of a list is identified by its keys if the schema defines
// keys, and by its position otherwise. [Lookup] reads a path, and [Finder] reads many.
// [Set] and [Remove] return a changed
// copy and never change their argument. [Patch] builds a JSON patch.
package fields
