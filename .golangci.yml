# This file decides questions of style. Linters are listed explicitly, so a new version of
# golangci-lint adds none. `make lint` installs the pinned version.
version: "2"

run:
  timeout: 20m # the first run also compiles all dependencies

linters:
  default: none
  enable:
    # keep-sorted
    - asasalint
    - asciicheck
    - bidichk
    - bodyclose
    - copyloopvar
    - durationcheck
    - errcheck
    - errname
    - errorlint
    - fatcontext
    - forbidigo
    - forcetypeassert
    - gochecknoinits
    - govet
    - ineffassign
    - intrange
    - loggercheck
    - makezero
    - misspell
    - nilnesserr
    - noctx
    - nolintlint
    - nosprintfhostport
    - reassign
    - revive
    - staticcheck
    - testifylint
    - tparallel
    - unconvert
    - unparam
    - unused
    - wastedassign
  settings:
    errcheck:
      # Printing for a person may fail if the reader has closed the pipe.
      exclude-functions:
        - (io.Closer).Close
        - (*os.File).Close
        - fmt.Fprint
        - fmt.Fprintf
        - fmt.Fprintln
        - (*strings.Builder).WriteString
        - (*strings.Builder).WriteByte
        - (*strings.Builder).WriteRune
    forbidigo:
      analyze-types: true
      forbid:
        - pattern: ^fmt\.Print.*$
          msg: streams are injected (genericiooptions.IOStreams)
        - pattern: ^os\.Exit$
          msg: only main ends the process
        - pattern: ^panic$
          msg: return an error
    misspell:
      # Mistakes that tests make on purpose.
      ignore-rules: [nmae, netwrok]
    nolintlint:
      require-explanation: true
      require-specific: true
    revive:
      enable-all-rules: false
      rules:
        - name: blank-imports
        - name: context-as-argument
        - name: context-keys-type
        - name: dot-imports
        - name: empty-block
        - name: error-naming
        - name: error-return
        - name: errorf
        - name: exported
          arguments: [disableStutteringCheck, disableChecksOnConstants]
        - name: increment-decrement
        - name: indent-error-flow
        - name: package-comments
        - name: range
        - name: receiver-naming
        - name: superfluous-else
        - name: time-naming
        - name: unexported-return
        - name: unreachable-code
        - name: unused-parameter
        - name: var-declaration
    staticcheck:
      checks:
        - all
        # Documented by package-comments and exported above.
        - -ST1000
        - -ST1020
        - -ST1021
        - -ST1022
        # An error may begin with a kind: "Secret default/a: …".
        - -ST1005
        # Readers decide which form of a condition reads better.
        - -QF1001
        - -QF1008
    testifylint:
      disable:
        - encoded-compare
        - expected-actual
        - float-compare
        - require-error
  exclusions:
    generated: strict
    warn-unused: false
    rules:
      # Tests may abort on impossible states, and run programs without a deadline.
      - path: _test\.go
        linters: [forbidigo, forcetypeassert, noctx, unparam]
      - path: _test\.go
        text: unused-parameter
      # Only the main packages may exit the process.
      - path: (^|/)cmd/|test/tools/|test/bench/
        linters: [forbidigo]

formatters:
  enable:
    - gofumpt

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
