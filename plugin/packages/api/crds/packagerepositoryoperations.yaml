apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: packagerepositoryoperations.deckhouse.io
  labels:
    heritage: deckhouse
    app.kubernetes.io/part-of: kubectl-tazuna
spec:
  group: deckhouse.io
  scope: Cluster
  names:
    kind: PackageRepositoryOperation
    listKind: PackageRepositoryOperationList
    plural: packagerepositoryoperations
    singular: packagerepositoryoperation
    shortNames:
      - pro
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Count
          type: integer
          jsonPath: .status.packages.total
          description: The number of packages.
        - name: Completed
          type: string
          jsonPath: .status.conditions[?(@.type=='Completed')].status
          description: Whether it has ended.
        - name: MSG
          type: string
          jsonPath: .status.conditions[?(@.type=='Completed')].message
          description: Its result.
        - name: CompletionTime
          type: date
          jsonPath: .status.completionTime
          description: Its end.
        - name: Repository
          type: string
          jsonPath: .spec.packageRepositoryName
          description: The repository.
          priority: 1
        - name: Processed
          type: string
          jsonPath: .status.conditions[?(@.type=='Processed')].status
          description: Whether it went well.
          priority: 1
        - name: New
          type: integer
          jsonPath: .status.packages.newVersionsOverall
          description: How many versions are new.
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.conditions[?(@.type=='Processed')].message
          description: What is wrong.
          priority: 1
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: How long it has been there.
          priority: 1
      subresources:
        status: {}
      schema:
        openAPIV3Schema:
          description: One scan of a repository.
          type: object
          required:
            - spec
          properties:
            spec:
              description: What is to be done.
              type: object
              required:
                - packageRepositoryName
                - type
              properties:
                packageRepositoryName:
                  description: The PackageRepository.
                  type: string
                  minLength: 1
                  maxLength: 253
                type:
                  description: 'What is done: Update.'
                  type: string
                  enum:
                    - Update
                update:
                  description: How it is scanned.
                  type: object
                  properties:
                    fullScan:
                      description: Look at everything, not only for new versions.
                      type: boolean
                    timeout:
                      description: A scan that takes longer is given up; without it, 5m.
                      type: string
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
              x-kubernetes-validations:
                - rule: self == oldSelf
                  message: 'the spec of a PackageRepositoryOperation never changes: make another one'
            status:
              description: How it went.
              type: object
              properties:
                packages:
                  description: The packages that it came across.
                  type: object
                  properties:
                    discovered:
                      description: Packages that the repository lists.
                      type: array
                      items:
                        description: One package.
                        type: object
                        required:
                          - name
                        properties:
                          name:
                            description: Its name.
                            type: string
                          type:
                            description: Its type.
                            type: string
                    processed:
                      description: Packages whose versions were listed.
                      type: array
                      items:
                        description: One package.
                        type: object
                        required:
                          - name
                          - foundVersions
                          - newVersions
                        properties:
                          name:
                            description: Its name.
                            type: string
                          type:
                            description: Its type.
                            type: string
                          foundVersions:
                            description: How many versions the registry has.
                            type: integer
                          newVersions:
                            description: How many of them are new.
                            type: integer
                    failed:
                      description: Packages that something is wrong with.
                      type: array
                      items:
                        description: One package.
                        type: object
                        required:
                          - name
                          - errors
                        properties:
                          name:
                            description: Its name.
                            type: string
                          errors:
                            description: What is wrong.
                            type: array
                            items:
                              description: One fault.
                              type: object
                              required:
                                - message
                              properties:
                                version:
                                  description: The version, or tag, that it is about.
                                  type: string
                                message:
                                  description: What is wrong.
                                  type: string
                    total:
                      description: How many packages are listed.
                      type: integer
                    processedOverall:
                      description: How many were looked at.
                      type: integer
                    newVersionsOverall:
                      description: How many versions are new.
                      type: integer
                startTime:
                  description: When it began.
                  type: string
                  format: date-time
                completionTime:
                  description: When it ended.
                  type: string
                  format: date-time
                conditions:
                  description: 'Completed: nothing more is done. Processed: whether it went well.'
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
