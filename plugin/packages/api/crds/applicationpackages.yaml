apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: applicationpackages.deckhouse.io
  labels:
    heritage: deckhouse
    app.kubernetes.io/part-of: kubectl-tazuna
spec:
  group: deckhouse.io
  scope: Cluster
  names:
    kind: ApplicationPackage
    listKind: ApplicationPackageList
    plural: applicationpackages
    singular: applicationpackage
    shortNames:
      - ap
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: UsedBy
          type: integer
          jsonPath: .status.usedByCount
          description: The number of Applications of this package.
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: The age of the object.
        - name: Repositories
          type: string
          jsonPath: .status.availableRepositories
          description: The repositories that offer it.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: A package that at least one repository offers. It is written by the controller.
          type: object
          properties:
            status:
              description: The findings.
              type: object
              properties:
                availableRepositories:
                  description: The repositories that offer it.
                  type: array
                  items:
                    description: The name of a PackageRepository.
                    type: string
                releaseChannels:
                  description: The release channels of each repository.
                  type: object
                  additionalProperties:
                    description: The version of each release channel.
                    type: object
                    additionalProperties:
                      description: A version.
                      type: string
                usedBy:
                  description: The Applications that use it.
                  type: array
                  items:
                    description: One Application.
                    type: object
                    required:
                      - namespace
                    properties:
                      namespace:
                        description: The namespace.
                        type: string
                      name: {description: Its name., type: string}
                      version: {description: Its version., type: string}
                      repositoryName: {description: Its PackageRepository., type: string}
                      instances:
                        description: Its name again, for readers of the older format.
                        type: array
                        items:
                          description: The name of an Application.
                          type: string
                usedByCount:
                  description: The number of Applications of this package.
                  type: integer
