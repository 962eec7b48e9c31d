apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: applicationpackageversions.deckhouse.io
  labels:
    heritage: deckhouse
    app.kubernetes.io/part-of: kubectl-tazuna
spec:
  group: deckhouse.io
  scope: Cluster
  names:
    kind: ApplicationPackageVersion
    listKind: ApplicationPackageVersionList
    plural: applicationpackageversions
    singular: applicationpackageversion
    shortNames:
      - apv
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Package
          type: string
          jsonPath: .spec.packageName
          description: The package.
        - name: Repository
          type: string
          jsonPath: .spec.packageRepositoryName
          description: The repository that has it.
        - name: MetadataLoaded
          type: string
          jsonPath: .status.conditions[?(@.type=='MetadataLoaded')].status
          description: Whether its metadata could be fetched.
        - name: UsedBy
          type: integer
          jsonPath: .status.usedByCount
          description: The number of Applications of this version.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: Its age.
        - name: TransitionTime
          type: date
          jsonPath: .status.conditions[?(@.type=='MetadataLoaded')].lastTransitionTime
          description: When MetadataLoaded last changed.
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.conditions[?(@.type=='MetadataLoaded')].message
          description: The reason why the version can't be used.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: One version of a package in one repository, with its requirements and settings. The controller writes it.
          type: object
          required:
            - spec
          properties:
            spec:
              description: The identity of the version.
              type: object
              required:
                - packageName
                - packageRepositoryName
                - packageVersion
              properties:
                packageName:
                  description: The package.
                  type: string
                  minLength: 1
                  maxLength: 253
                packageRepositoryName:
                  description: The PackageRepository that has it.
                  type: string
                  minLength: 1
                  maxLength: 253
                packageVersion:
                  description: The version.
                  type: string
                  minLength: 1
                  maxLength: 128
              x-kubernetes-validations:
                - rule: self == oldSelf
                  message: 'the spec of an ApplicationPackageVersion never changes: make another one'
            status:
              description: The metadata of the version.
              type: object
              properties:
                packageMetadata:
                  description: The contents of package.yaml and changelog.yaml.
                  type: object
                  properties:
                    description:
                      description: The description in each language.
                      type: object
                      additionalProperties:
                        description: A text.
                        type: string
                    category:
                      description: The category in catalogues.
                      type: string
                    stage:
                      description: The maturity of the package, such as Preview.
                      type: string
                    requirements:
                      description: The requirements for the cluster.
                      type: object
                      properties:
                        kubernetes:
                          description: Versions of Kubernetes.
                          type: object
                          required:
                            - constraint
                          properties:
                            constraint:
                              description: A semver range.
                              type: string
                        deckhouse:
                          description: Versions of the platform.
                          type: object
                          required:
                            - constraint
                          properties:
                            constraint:
                              description: A semver range.
                              type: string
                        modules:
                          description: Modules.
                          type: object
                          properties:
                            mandatory:
                              description: Modules that must be enabled.
                              type: array
                              items:
                                description: One module.
                                type: object
                                required:
                                  - name
                                properties:
                                  name:
                                    description: The module.
                                    type: string
                                  constraint:
                                    description: The allowed versions, as a semver range. An empty range allows any version.
                                    type: string
                            conditional:
                              description: Modules whose version must fit if they are enabled.
                              type: array
                              items:
                                description: One module.
                                type: object
                                required:
                                  - name
                                properties:
                                  name:
                                    description: The module.
                                    type: string
                                  constraint:
                                    description: The allowed versions, as a semver range. An empty range allows any version.
                                    type: string
                            anyOf:
                              description: Groups of modules. At least one member of each must be enabled.
                              type: array
                              items:
                                description: One group.
                                type: object
                                required:
                                  - name
                                  - modules
                                properties:
                                  name:
                                    description: Its name.
                                    type: string
                                  description:
                                    description: The purpose of the group.
                                    type: string
                                  modules:
                                    description: Its members.
                                    type: array
                                    items:
                                      description: One member.
                                      type: object
                                      required:
                                        - name
                                      properties:
                                        name:
                                          description: The module.
                                          type: string
                                        constraint:
                                          description: The allowed versions, as a semver range. An empty range allows any version.
                                          type: string
                            noneOf:
                              description: Groups of modules that must not be enabled.
                              type: array
                              items:
                                description: One group.
                                type: object
                                required:
                                  - name
                                  - modules
                                properties:
                                  name:
                                    description: Its name.
                                    type: string
                                  description:
                                    description: The purpose of the group.
                                    type: string
                                  modules:
                                    description: Its members.
                                    type: array
                                    items:
                                      description: One member.
                                      type: object
                                      required:
                                        - name
                                      properties:
                                        name:
                                          description: The module.
                                          type: string
                                        constraint:
                                          description: The allowed versions, as a semver range. An empty range allows any version.
                                          type: string
                    licensing:
                      description: Where it is available.
                      type: object
                      properties:
                        editions:
                          description: By edition of the platform.
                          type: object
                          additionalProperties:
                            description: One edition.
                            type: object
                            required:
                              - available
                            properties:
                              available:
                                description: Whether it is available.
                                type: boolean
                              enabledInBundles:
                                description: Bundles that have it enabled.
                                type: array
                                items:
                                  description: A bundle.
                                  type: string
                    changelog:
                      description: The changes in this version.
                      type: object
                      properties:
                        features:
                          description: New features.
                          type: array
                          items:
                            description: A text.
                            type: string
                        fixes:
                          description: Fixed bugs.
                          type: array
                          items:
                            description: A text.
                            type: string
                    versionCompatibilityRules:
                      description: The allowed upgrades and downgrades of an instance.
                      type: object
                      properties:
                        upgrade:
                          description: Rules of upgrades.
                          type: object
                          properties:
                            from:
                              description: The source versions, as a semver range.
                              type: string
                            to:
                              description: The target versions, as a semver range.
                              type: string
                            step:
                              description: The largest change of major, minor and patches.
                              type: object
                              additionalProperties: {description: '-1 is no limit, and 0 forbids a change.', type: integer, minimum: -1}
                            allowSkipPatches:
                              description: Patch versions may be skipped.
                              type: boolean
                            allowSkipMinor:
                              description: Minor versions may be skipped.
                              type: boolean
                            allowSkipMajor:
                              description: Major versions may be skipped.
                              type: boolean
                            maxRollback:
                              description: How many versions a downgrade may go back.
                              type: integer
                              format: int64
                        downgrade:
                          description: Rules of downgrades.
                          type: object
                          properties:
                            from:
                              description: The source versions, as a semver range.
                              type: string
                            to:
                              description: The target versions, as a semver range.
                              type: string
                            step:
                              description: The largest change of major, minor and patches.
                              type: object
                              additionalProperties: {description: '-1 is no limit, and 0 forbids a change.', type: integer, minimum: -1}
                            allowSkipPatches:
                              description: Patch versions may be skipped.
                              type: boolean
                            allowSkipMinor:
                              description: Minor versions may be skipped.
                              type: boolean
                            allowSkipMajor:
                              description: Major versions may be skipped.
                              type: boolean
                            maxRollback:
                              description: How many versions a downgrade may go back.
                              type: integer
                              format: int64
                    disableOptions:
                      description: The confirmation that user interfaces show before a removal.
                      type: object
                      required:
                        - confirmation
                      properties:
                        confirmation:
                          description: Whether to ask first.
                          type: boolean
                        messages:
                          description: The question in each language.
                          type: object
                          additionalProperties:
                            description: A text.
                            type: string
                packageSchemas:
                  description: Schemas of settings and values.
                  type: object
                  properties:
                    settingsSchema:
                      description: The schema of the settings.
                      type: object
                      properties:
                        openAPIV3Schema:
                          description: An OpenAPI v3 schema.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                    settingsConversions:
                      description: The conversions of older settings, in their order.
                      type: array
                      items:
                        description: One conversion.
                        type: object
                        required: [version, expr]
                        properties:
                          version: {description: The format of its result., type: integer}
                          expr:
                            description: Its steps.
                            type: array
                            items: {description: A jq program., type: string}
                          descriptions:
                            description: Its description by language.
                            type: object
                            additionalProperties: {description: A text., type: string}
                    valuesSchema:
                      description: The schema of the values of templates.
                      type: object
                      properties:
                        openAPIV3Schema:
                          description: An OpenAPI v3 schema.
                          type: object
                          x-kubernetes-preserve-unknown-fields: true
                conditions:
                  description: 'MetadataLoaded: whether the metadata could be fetched.'
                  type: array
                  items:
                    description: One condition.
                    type: object
                    required:
                      - type
                      - status
                      - reason
                      - message
                      - lastTransitionTime
                    properties:
                      type:
                        description: The type of the condition.
                        type: string
                      status:
                        description: '"True", "False" or "Unknown".'
                        type: string
                        enum:
                          - 'True'
                          - 'False'
                          - Unknown
                      reason:
                        description: A machine-readable reason. A condition that is True has its type as the reason.
                        type: string
                      message:
                        description: A human-readable message.
                        type: string
                      lastTransitionTime:
                        description: When the status last changed.
                        type: string
                        format: date-time
                      observedGeneration:
                        description: The generation of the object when the condition was set.
                        type: integer
                        format: int64
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys:
                    - type
                usedBy:
                  description: The Applications of this version.
                  type: array
                  items:
                    description: One Application.
                    type: object
                    required:
                      - namespace
                      - name
                    properties:
                      namespace:
                        description: Its namespace.
                        type: string
                      name:
                        description: Its name.
                        type: string
                observedGeneration: {description: The generation that the controller has seen., type: integer}
                usedByCount:
                  description: The number of Applications of this version.
                  type: integer
