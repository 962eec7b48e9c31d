info:
  name: global
  hooks: [discovery]
  values: {highAvailability: true, registry: {dockercfg: gl0bal-s3cret}}
report:
  current: {acceptedValues: {token: gl0bal-s3cret}}
