// Package inputfile reads the user's files, and turns their bytes into text.
//
// # Invariants
//
//   - No function reads more than its limit, since a pull request can bring any file.
//   - [ReadText] and its variants decode a file. [Decode] does the same for bytes from elsewhere, such as
//     standard input, a URL or an archive.
//   - [Read], [ReadFS] and [ReadAll] change no byte, because a file may be an archive or the data of a Secret.
package inputfile
