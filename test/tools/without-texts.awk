# Prints a script of test/e2e without its checks of the plugin's text, which may change in any version.
# The checks of exit codes, JSON, requests and objects stay.

/^-- .* --$/ { hasFiles = 1 }
hasFiles || /^(#|$)/ { print; next }

{
	step = $0
	sub(/^((\[[^]]*\]|!) +)+/, "", step)
}
step ~ /^(stderr|cmp(env)? stderr|ttyout|transcript) / { next }
step ~ /^(stdout|cmp(env)? stdout) / && printsText { next }
step ~ /^(tazuna|kubectl|exec|waitfor|wait|apply-twice|on-terminal|verdicts|requests|cpctl|k9s)( |$)/ {
	isPlugin = step ~ /(^| |'|kubectl-)tazuna [a-z]/ && step !~ /^kubectl [^t]/ || step ~ /^(wait|apply-twice|k9s)( |$)/
	printsData = step ~ /(-o|--output)[ =]?'?(json|yaml|name|events|go-template)|tazuna (packages )?(build|render)/
	printsText = isPlugin && !printsData
}
{ print }
