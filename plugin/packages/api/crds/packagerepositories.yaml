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
          description: Whether it went well.
          priority: 1
        - name: Message
          type: string
          jsonPath: .status.message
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
          description: A registry with packages, and how it is reached.
          type: object
          required:
            - spec
          properties:
            spec:
              description: How it is reached.
              type: object
              required:
                - registry
              properties:
                scanInterval:
                  description: The time between two scans, at least 3m; without it, 6h.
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
                      description: HTTP or HTTPS, in any case; without it, HTTPS.
                      type: string
                      pattern: ^([hH][tT][tT][pP][sS]?)?$
                    repo:
                      description: HOST/PATH of the packages; or, for trials, oci:DIRECTORY or the DIRECTORY of a package where the controller runs.
                      type: string
                      minLength: 1
                      maxLength: 1024
                    dockerCfg:
                      description: 'Credentials: a docker configuration, in base64.'
                      type: string
                    login:
                      description: 'Credentials: the user, where there is no dockerCfg.'
                      type: string
                    password:
                      description: 'Credentials: the password of login.'
                      type: string
                    ca:
                      description: Certificates (PEM) that the registry is trusted by besides those of the system.
                      type: string
            status:
              description: What the last scan found.
              type: object
              properties:
                phase:
                  description: Active, or Terminating while it is removed.
                  type: string
                  enum:
                    - Active
                    - Terminating
                message:
                  description: What is wrong.
                  type: string
                packages:
                  description: The packages on offer.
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
                  description: 'LastScanSucceeded: how the last scan went.'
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
