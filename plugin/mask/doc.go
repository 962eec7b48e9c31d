// Package mask decides which values are secret, and hides them. No other package does.
//
// # Responsibility
//
//   - [Masker] hides values in objects, in texts of programs ([Masker.Scrub]) and in messages of
//     API servers ([Masker.ScrubAnswer]).
//   - [Rule] selects secret values by their place. [Secrets] finds them by their content.
//   - The password rule finds undeclared secrets by their place and name. Every Masker and Hasher applies it, see
//     judge.go. A record keeps an [Outline] of each field that only this rule hashes.
//   - Output also hides a long random text by its look, see random_texts.go. No hash and no decision depends on that.
//   - [Tracker] finds the secrets of an application that no schema marks.
//   - [Hasher] replaces secret values with keyed hashes, so that a record can store an object.
//
// # Invariants
//
//   - If a value can't be parsed, it is masked completely.
//   - A guess doesn't hide an image, a public name in a message, or a command that the run has spelled.
//     It doesn't hash a value that a record has in plain text.
//   - A value that is hidden for its name is hidden in no other field.
//   - A record has a hash for each value that a Masker hides for another reason than its look.
//   - Only one walk applies the rules. Marks, keyed hashes and scrubbed texts all use it.
//   - Scrubbing hides complete secrets, or values that the form of a message reveals as
//     quotes. It only reacts to the parts that a secret's own structure gives it, because an attacker could
//     otherwise guess the secret piece by piece.
//   - No function changes its arguments, or uses the network or the disk.
package mask
