# The legacy format, from before mandatory and conditional lists.
apiVersion: v1
type: Application
name: old
requirements:
  kubernetes: ">= 1.27"
  deckhouse: ">= 1.60"
  modules:
    cert-manager: ">= 1.0 !optional"
    istio: "!optional"
    prometheus: ">= 1.2"
    user-authn: ""
