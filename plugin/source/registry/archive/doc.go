// Package archive unpacks untrusted tar archives into a directory: the layers of
// images, one over the other, and charts.
//
// New opens the directory. Tar unpacks a layer, and File writes a single file. Close
// checks all links at the end.
//
// # Invariants
//
//   - Nothing outside of the directory is written, read or removed. All access uses a
//     handle of the directory (os.Root). No entry is written through a link: a parent
//     directory that is a link is an error, and a link in the place of a file is
//     replaced.
//   - After Close, no link leads out of the directory or to a missing file, not even
//     through other links.
//   - The directory only contains regular files, directories and links. Files have mode
//     0644, or 0755 if their owner may execute them. Directories have mode 0755.
//     Owners, times, setuid bits and attributes are dropped.
//   - Names are valid text without control characters, so that they can be printed.
//   - Size, number and depth of entries are limited. The limits apply to the unpacked
//     content, and not only to the headers.
//   - A file that occurs twice in one archive is an error, because two readers could
//     see different contents.
//   - Whiteouts (.wh.NAME, .wh..wh..opq) remove files of earlier archives, but never
//     files of their own archive.
//   - The whole input is read, so that a reader that verifies a digest at the end can
//     report a mismatch.
//
// After an error, the directory contains the files that were unpacked so far. The
// caller removes it.
package archive
