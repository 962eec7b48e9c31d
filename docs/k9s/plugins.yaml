# Plugins for k9s. They show the manifest that records the selected object or one of its owners,
# and change nothing. Copy this file to ~/.config/k9s/plugins/tazuna.yaml, or on a Mac to
# ~/Library/Application Support/k9s/plugins/tazuna.yaml.
#
# k9s replaces its variables in every argument, in any letter case. The script gets their values as
# arguments, so that the shell never runs the name of an object. -f /dev/null ignores a tazuna.yaml
# in the directory of k9s.
plugins:
  tazuna-status:
    shortCut: Shift-Y
    description: Manifest status
    scopes: [all]
    command: sh
    args:
      - -c
      - &script |
        export KUBECONFIG="$1"
        if m=$(kubectl tazuna state which --context="$2" --namespace="$3" -- "$4"); then
          c=$2
          shift 4
          for one in $m; do
            echo "Manifest $one"
            kubectl tazuna "$@" --context="$c" --manifest="$one" -f /dev/null
          done
        fi
        printf '\nPress Enter to return to k9s. '
        read -r _ || true
      - sh
      - $KUBECONFIG
      - $CONTEXT
      - $NAMESPACE
      - $RESOURCE_NAME.$RESOURCE_GROUP/$NAME
      - status
  tazuna-drift:
    shortCut: Shift-E
    description: Manifest drift
    scopes: [all]
    command: sh
    args: [-c, *script, sh, $KUBECONFIG, $CONTEXT, $NAMESPACE, $RESOURCE_NAME.$RESOURCE_GROUP/$NAME, state, drift]
  tazuna-history:
    shortCut: Shift-H
    description: Manifest history
    scopes: [all]
    command: sh
    args: [-c, *script, sh, $KUBECONFIG, $CONTEXT, $NAMESPACE, $RESOURCE_NAME.$RESOURCE_GROUP/$NAME, history]
