apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: packagerepositories.deckhouse.io
  labels:
    heritage: deckhouse
    app.kubernetes.io/part-of: kubectl-tazuna
spec:
  group: deckhouse.io
  scope: Cluster
  names:
    kind: PackageRepository
    listKind: PackageRepositoryList
    plural: packagerepositories
    singular: packagerepository
  versions:
    - name: v1alpha1
      served: true
      storage: true
      additionalPrinterColumns:
        - name: Phase
          type: string
          jsonPath: .status.phase
          description: Active or Terminating.
        - name: Scan
          type: date
          jsonPath: .status.lastScanTime
          description: The time of the last scan.
        - name: Repository
          type: string
          jsonPath: .spec.registry.repo
          description: Its address.
        - name: Packages
          type: integer
          jsonPath: .status.packagesCount
          description: How many packages there are.
        - name: MSG
          type: string
          jsonPath: .status.conditions[?(@.type=='LastScanSucceeded')].message
          description: The result of the last scan.
        - name: Succeeded
          type: string
          jsonPath: .status.conditions[?(@.type=='LastScanSucceeded')].status
          description: Whether it succeeded.
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.message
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
          description: A registry with packages, and its connection settings.
          type: object
          required:
            - spec
          properties:
            spec:
              description: The connection settings.
              type: object
              required:
                - registry
              properties:
                scanInterval:
                  description: The time between two scans, at least 3m. The default is 6h.
                  type: string
                  pattern: ^([0-9]+(\.[0-9]+)?(ms|s|m|h))+$
                  x-kubernetes-validations:
                    - rule: duration(self) >= duration('3m')
                      message: 'wanted at least 3m: a scan asks the registry about every package'
                  maxLength: 32
                registry:
                  description: The registry.
                  type: object
                  required:
                    - repo
                  properties:
                    scheme:
                      description: HTTP or HTTPS, in upper or lower case. The default is HTTPS.
                      type: string
                      pattern: ^([hH][tT][tT][pP][sS]?)?$
                    repo:
                      description: 'HOST/PATH of the packages. For tests, use oci:DIRECTORY, or the absolute DIRECTORY of one or several packages on the controller''s machine. There, an edited hook takes effect with its next run. Other edits need a new version, a restart of the controller, or a new Application.'
                      type: string
                      minLength: 1
                      maxLength: 1024
                    dockerCfg:
                      description: 'Credentials: a docker configuration, in base64.'
                      type: string
                    login:
                      description: 'Credentials: the user name, if dockerCfg isn''t set.'
                      type: string
                    password:
                      description: 'Credentials: the password of login.'
                      type: string
                    ca:
                      description: CA certificates (PEM) to trust for the registry, in addition to the system's.
                      type: string
            status:
              description: The findings of the last scan.
              type: object
              properties:
                phase:
                  description: Active, or Terminating while it is removed.
                  type: string
                  enum:
                    - Active
                    - Terminating
                message:
                  description: The problem.
                  type: string
                packages:
                  description: The available packages.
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
                        description: 'Its type: Application.'
                        type: string
                packagesCount:
                  description: How many packages there are.
                  type: integer
                lastScanTime:
                  description: When the last scan ended.
                  type: string
                  format: date-time
                lastChangeTime:
                  description: When a scan last found a new version.
                  type: string
                  format: date-time
                lastNewVersions:
                  description: How many new versions it found.
                  type: integer
                partialScanAvailable:
                  description: Whether the next scan may look for new versions only.
                  type: boolean
                conditions:
                  description: LastScanSucceeded reports the result of the last scan.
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
