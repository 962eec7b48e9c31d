apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: modules.deckhouse.io
  labels:
    heritage: deckhouse
    app.kubernetes.io/part-of: kubectl-tazuna
spec:
  group: deckhouse.io
  scope: Cluster
  names:
    kind: Module
    listKind: ModuleList
    plural: modules
    singular: module
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Version
          type: string
          jsonPath: .properties.version
          description: Its version.
        - name: Phase
          type: string
          jsonPath: .status.phase
          description: Ready means that the module is enabled.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: The age of the object.
      schema:
        openAPIV3Schema:
          description: A feature of the cluster that packages can require. The object only declares the feature, and installs nothing.
          type: object
          properties:
            properties:
              description: The description.
              type: object
              properties:
                version:
                  description: Its version, such as v1.2.3.
                  type: string
                  maxLength: 128
                requirements:
                  description: The requirements of the module. If they aren't met, it counts as disabled.
                  type: object
                  properties:
                    modules:
                      description: Other modules that must be enabled, each with a range of versions. An empty range allows any version.
                      type: object
                      additionalProperties:
                        description: A range of versions, such as '>= 1.2, < 2'.
                        type: string
            status:
              description: The current state.
              type: object
              properties:
                phase:
                  description: Ready means that the module is enabled. Any other value means that it isn't.
                  type: string
