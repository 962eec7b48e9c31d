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
          description: Whether it succeeded.
          priority: 1
        - name: New
          type: integer
          jsonPath: .status.packages.newVersionsOverall
          description: How many versions are new.
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.conditions[?(@.type=='Processed')].message
          description: The problem.
          priority: 1
        - name: Age
          type: date
          jsonPath: .metadata.creationTimestamp
          description: The age of the object.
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
              description: The requested operation.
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
                  description: The type of the operation, which is Update.
                  type: string
                  enum:
                    - Update
                update:
                  description: The options of the scan.
                  type: object
                  properties:
                    fullScan:
                      description: 'Scan all versions, not only new ones. Missing versions get the label packages.deckhouse.io/exist-in-registry=false.'
                      type: boolean
                    timeout:
                      description: The time limit of a scan. The default is 5m.
                      type: string
                      pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
              x-kubernetes-validations:
                - rule: self == oldSelf
                  message: 'the spec of a PackageRepositoryOperation never changes: make another one'
            status:
              description: The outcome.
              type: object
              properties:
                packages:
                  description: The packages that the scan found.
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
                      description: Packages with errors.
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
                            description: The problem.
                            type: array
                            items:
                              description: One fault.
                              type: object
                              required:
                                - message
                              properties:
                                version:
                                  description: The affected version or tag.
                                  type: string
                                message:
                                  description: The problem.
                                  type: string
                    total:
                      description: How many packages are listed.
                      type: integer
                    processedOverall:
                      description: The number that the scan has processed.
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
                  description: Completed reports that the scan has ended, and Processed whether it succeeded.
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
