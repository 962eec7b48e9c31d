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
          description: How many Applications there are of it.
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
          description: Why not.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: 'One version of a package in one repository: what it requires, and which settings it takes. It is written by the controller.'
          type: object
          required:
            - spec
          properties:
            spec:
              description: Which version it is.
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
              description: What its metadata says.
              type: object
              properties:
                packageMetadata:
                  description: What package.yaml and changelog.yaml say.
                  type: object
                  properties:
                    description:
                      description: What it is, by language.
                      type: object
                      additionalProperties:
                        description: A text.
                        type: string
                    category:
                      description: What catalogues list it under.
                      type: string
                    stage:
                      description: How mature it is, such as Preview.
                      type: string
                    requirements:
                      description: What a cluster must be like.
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
                                    description: 'The versions that fit, as a semver range; empty: any.'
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
                                    description: 'The versions that fit, as a semver range; empty: any.'
                                    type: string
                            anyOf:
                              description: Groups of which at least one member must be enabled.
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
                                    description: What it is for.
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
                                          description: 'The versions that fit, as a semver range; empty: any.'
                                          type: string
                            noneOf:
                              description: Groups of which no member may be enabled.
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
                                    description: What it is for.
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
                                          description: 'The versions that fit, as a semver range; empty: any.'
                                          type: string
                    licensing:
                      description: Where it is to be had.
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
                                description: Whether it is to be had.
                                type: boolean
                              enabledInBundles:
                                description: Bundles that have it enabled.
                                type: array
                                items:
                                  description: A bundle.
                                  type: string
                    changelog:
                      description: What is new.
                      type: object
                      properties:
                        features:
                          description: New features.
                          type: array
                          items:
                            description: A text.
                            type: string
                        fixes:
                          description: Faults that are gone.
                          type: array
                          items:
                            description: A text.
                            type: string
                    versionCompatibilityRules:
                      description: Between which versions an instance may change.
                      type: object
                      properties:
                        upgrade:
                          description: Rules of upgrades.
                          type: object
                          properties:
                            from:
                              description: The versions that the change begins with, as a semver range.
                              type: string
                            to:
                              description: The versions that it ends with, as a semver range.
                              type: string
                            step:
                              description: The largest change of major, minor and patches.
                              type: object
                              additionalProperties: {description: '-1 is no limit, and 0 forbids a change.', type: integer, minimum: -1}
                            allowSkipPatches:
                              description: Patch versions may be left out.
                              type: boolean
                            allowSkipMinor:
                              description: Minor versions may be left out.
                              type: boolean
                            allowSkipMajor:
                              description: Major versions may be left out.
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
                              description: The versions that the change begins with, as a semver range.
                              type: string
                            to:
                              description: The versions that it ends with, as a semver range.
                              type: string
                            step:
                              description: The largest change of major, minor and patches.
                              type: object
                              additionalProperties: {description: '-1 is no limit, and 0 forbids a change.', type: integer, minimum: -1}
                            allowSkipPatches:
                              description: Patch versions may be left out.
                              type: boolean
                            allowSkipMinor:
                              description: Minor versions may be left out.
                              type: boolean
                            allowSkipMajor:
                              description: Major versions may be left out.
                              type: boolean
                            maxRollback:
                              description: How many versions a downgrade may go back.
                              type: integer
                              format: int64
                    disableOptions:
                      description: About its removal, for user interfaces.
                      type: object
                      required:
                        - confirmation
                      properties:
                        confirmation:
                          description: Whether to ask first.
                          type: boolean
                        messages:
                          description: What to ask, by language.
                          type: object
                          additionalProperties:
                            description: A text.
                            type: string
                packageSchemas:
                  description: Schemas of settings and values.
                  type: object
                  properties:
                    settingsSchema:
                      description: What users may set.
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
                      description: What the values of templates are.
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
                        description: What it is about.
                        type: string
                      status:
                        description: '"True", "False" or "Unknown".'
                        type: string
                        enum:
                          - 'True'
                          - 'False'
                          - Unknown
                      reason:
                        description: Why, in one word for programs; that of a condition that is True is its type.
                        type: string
                      message:
                        description: Why, for people.
                        type: string
                      lastTransitionTime:
                        description: When the status last changed.
                        type: string
                        format: date-time
                      observedGeneration:
                        description: The generation of the object that it was found at.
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
                  description: How many Applications there are of this version.
                  type: integer
