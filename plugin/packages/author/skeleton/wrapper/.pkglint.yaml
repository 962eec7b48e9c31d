version: "1"
static: &chart
  linters:
    templates:
      rules:
        # Charts set the namespace of the release. Any other namespace is still an error.
        instance-namespace: {impact: ignored}
        # instance.yaml removes the credentials that this rule protects.
        tpl-settings: {impact: ignored}
remote:
  bundle: *chart
