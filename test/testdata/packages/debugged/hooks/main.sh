#!/bin/sh
# The setting "fault" selects how this hook misbehaves.
if [ "$1" = --config ]; then
	cat <<'END'
configVersion: v1
beforeHelm: 1
afterHelm: 1
kubernetes:
- {name: logins, apiVersion: v1, kind: Secret, jqFilter: .data.key, labelSelector: {matchLabels: {login: "yes"}}}
END
	exit 0
fi
field() { grep -o "\"$1\":\"[^\"]*" "$2" | head -n 1 | cut -d '"' -f 4; }
patch() { echo "{\"op\":\"add\",\"path\":\"$1\",\"value\":$2}" >>"$VALUES_JSON_PATCH_PATH"; }
case "$(field binding "$BINDING_CONTEXT_PATH") $(field fault "$VALUES_PATH")" in
logins*) echo "event=$(field watchEvent "$BINDING_CONTEXT_PATH") $(grep -o '"applied":[0-9]*' "$VALUES_PATH")" ;;
afterHelm*) patch /internal/applied 1 && patch /internal/token '"made-by-the-hook"' ;;
*overwrite) patch /replicas 1 ;;
*hang) echo "waiting for the licence server" && sleep 300 ;;
*slow) echo first && sleep 3 && echo second ;;
*flood) yes 'a line of the flood that has fifty bytes in total' | head -c 100000000 && echo the end ;;
*fail)
	echo "login with $(field password "$VALUES_PATH") and $(field filterResult "$BINDING_CONTEXT_PATH" | base64 -d)"
	echo "see $VALUES_PATH"
	exit 3
	;;
esac
