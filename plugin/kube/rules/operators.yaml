# The table of operators: wait rules for widely used kinds. Your own rules come first.
#
# A row only sees a status that an operator has written for the current generation. An
# object that is neither ready, paused nor failed is awaited until the timeout.
#
# A row has the keys of a wait rule. Without conditions and expressions, the general rules
# judge its kinds. Only this table has the following keys:
#
#   answers           Whether an operator writes the status, so that a run waits for it. The default is true.
#   trustsGeneration  false if only a success raises the observed generation. A failure then always counts.
#   lacksAddress      True if only an address is missing. The wait then ends with a note after two minutes.

# These kinds have a status, but by default no operator writes it.
- answers: false
  resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: monitoring.coreos.com, kind: AlertmanagerConfig}
  - apiGroupKindMatcher: {apiGroup: monitoring.coreos.com, kind: PodMonitor}
  - apiGroupKindMatcher: {apiGroup: monitoring.coreos.com, kind: Probe}
  - apiGroupKindMatcher: {apiGroup: monitoring.coreos.com, kind: PrometheusRule}
  - apiGroupKindMatcher: {apiGroup: monitoring.coreos.com, kind: ScrapeConfig}
  - apiGroupKindMatcher: {apiGroup: monitoring.coreos.com, kind: ServiceMonitor}
  - apiGroupKindMatcher: {apiGroup: networking.istio.io, kind: DestinationRule}
  - apiGroupKindMatcher: {apiGroup: networking.istio.io, kind: EnvoyFilter}
  - apiGroupKindMatcher: {apiGroup: networking.istio.io, kind: Gateway}
  - apiGroupKindMatcher: {apiGroup: networking.istio.io, kind: ProxyConfig}
  - apiGroupKindMatcher: {apiGroup: networking.istio.io, kind: ServiceEntry}
  - apiGroupKindMatcher: {apiGroup: networking.istio.io, kind: Sidecar}
  - apiGroupKindMatcher: {apiGroup: networking.istio.io, kind: VirtualService}
  - apiGroupKindMatcher: {apiGroup: networking.istio.io, kind: WorkloadEntry}
  - apiGroupKindMatcher: {apiGroup: networking.istio.io, kind: WorkloadGroup}
  - apiGroupKindMatcher: {apiGroup: security.istio.io, kind: AuthorizationPolicy}
  - apiGroupKindMatcher: {apiGroup: security.istio.io, kind: PeerAuthentication}
  - apiGroupKindMatcher: {apiGroup: security.istio.io, kind: RequestAuthentication}
  - apiGroupKindMatcher: {apiGroup: telemetry.istio.io, kind: Telemetry}
  - apiGroupKindMatcher: {apiGroup: extensions.istio.io, kind: WasmPlugin}
  - apiGroupKindMatcher: {apiGroup: cloud.google.com, kind: BackendConfig}
  - apiGroupKindMatcher: {apiGroup: networking.gke.io, kind: FrontendConfig}
  - apiGroupKindMatcher: {apiGroup: opentelemetry.io, kind: Instrumentation}

# These kinds get a status, although they have no status subresource.
- answers: true
  resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: argoproj.io, kind: Application} # readiness.ArgoApplication judges it
  - apiGroupKindMatcher: {apiGroup: velero.io, kind: Backup}
  - apiGroupKindMatcher: {apiGroup: velero.io, kind: BackupStorageLocation}
  - apiGroupKindMatcher: {apiGroup: velero.io, kind: Restore}
  - apiGroupKindMatcher: {apiGroup: velero.io, kind: Schedule}
  - apiGroupKindMatcher: {apiGroup: networking.gke.io, kind: ManagedCertificate}

# Argo Rollouts. An invalid spec may only lack a Service that the run creates later.
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: argoproj.io, kind: Rollout}
  conditionMatchers:
  - {type: InvalidSpec, status: "True", failure: true, timeout: 1m}
  cel:
    failed: >-
      (has(self.status.phase) ? self.status.phase == 'Degraded' : self.status.abort) &&
      !self.status.?conditions.orValue([]).exists(c, c.type == 'InvalidSpec')
    paused: >-
      self.status.?phase.orValue('') == 'Paused' || size(self.status.?pauseConditions.orValue([])) > 0 ||
      self.status.?canary.currentExperiment.orValue('') != '' ||
      [self.status.?canary.currentStepAnalysisRunStatus, self.status.?blueGreen.prePromotionAnalysisRunStatus,
      self.status.?blueGreen.postPromotionAnalysisRunStatus].exists(run,
      run.hasValue() && run.value().?status.orValue('') in ['', 'Pending', 'Running'])
    # Versions before 1.0 write no phase.
    ready: >-
      has(self.status.phase)
      ? self.status.phase == 'Healthy' && self.status.?workloadObservedGeneration.orValue('') in
      ['', self.metadata.?annotations[?'rollout.argoproj.io/workload-generation'].orValue(self.status.?workloadObservedGeneration.orValue(''))]
      : self.status.currentPodHash == self.status.?stableRS.or(self.status.?canary.stableRS).or(self.status.?blueGreen.activeSelector).value() &&
      [self.status.?updatedReplicas, self.status.?availableReplicas].all(n, n.orValue(0) >= self.spec.?replicas.orValue(1)) &&
      !self.status.?conditions.orValue([]).exists(c, c.type == 'InvalidSpec' || c.type == 'Progressing' && c.status == 'False')
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: argoproj.io, kind: AnalysisRun}
  - apiGroupKindMatcher: {apiGroup: argoproj.io, kind: Experiment}
  cel:
    failed: self.status.phase in ['Failed', 'Error']
    paused: self.status.phase in ['Running', 'Inconclusive']
    ready: self.status.phase == 'Successful'

# Gateway API. An address or a certificate may take minutes, so only a refusal is a failure.
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: gateway.networking.k8s.io, kind: GatewayClass}
  conditionMatchers:
  - {type: Accepted, status: "False", failure: true, timeout: 1m}
  - {type: Accepted, status: "True", success: true}
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: gateway.networking.k8s.io, kind: Gateway}
  - apiGroupKindMatcher: {apiGroup: gateway.networking.k8s.io, kind: ListenerSet}
  cel:
    failed: >-
      self.status.conditions.exists(c, c.type == 'Accepted' && c.status == 'False' &&
      !(c.?reason.orValue('') in ['Pending', 'ListenersNotValid']))
    timeout: 1m
    ready: >-
      self.status.conditions.exists(c, c.type in ['Programmed', 'Ready'] && c.status == 'True') &&
      ([self.status] + self.status.?listeners.orValue([])).all(part, part.?conditions.orValue([]).all(c,
      c.status == 'True' ? c.type != 'Conflicted' : !(c.type in ['Accepted', 'Programmed', 'ResolvedRefs'])))
  lacksAddress: >-
    self.status.conditions.exists(c, c.type == 'Programmed' && c.status == 'False' && c.reason == 'AddressNotAssigned') &&
    ([self.status] + self.status.?listeners.orValue([])).all(part, part.?conditions.orValue([]).all(c,
    c.status == 'True' ? c.type != 'Conflicted' : c.type == 'Programmed' ? c.reason in ['AddressNotAssigned', 'Pending'] :
    !(c.type in ['Accepted', 'ResolvedRefs'])))
# The entry of a parent that the spec no longer names may stay behind, with an earlier generation.
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: gateway.networking.k8s.io, kind: HTTPRoute}
  - apiGroupKindMatcher: {apiGroup: gateway.networking.k8s.io, kind: GRPCRoute}
  - apiGroupKindMatcher: {apiGroup: gateway.networking.k8s.io, kind: TLSRoute}
  - apiGroupKindMatcher: {apiGroup: gateway.networking.k8s.io, kind: TCPRoute}
  - apiGroupKindMatcher: {apiGroup: gateway.networking.k8s.io, kind: UDPRoute}
  - apiGroupKindMatcher: {apiGroup: gateway.networking.k8s.io, kind: BackendTLSPolicy}
  cel:
    failed: >-
      self.status.?parents.or(self.status.?ancestors).value().exists(p, p.conditions.exists(c,
      c.type in ['Accepted', 'ResolvedRefs'] && c.status == 'False' && c.?reason.orValue('') != 'Pending' &&
      c.?observedGeneration.orValue(self.metadata.generation) >= self.metadata.generation))
    timeout: 1m
    ready: >-
      self.status.?parents.or(self.status.?ancestors).value().all(p, size(p.conditions) > 0 && p.conditions.all(c,
      c.status == 'True' || !(c.type in ['Accepted', 'ResolvedRefs', 'Programmed']) ||
      c.?observedGeneration.orValue(self.metadata.generation) < self.metadata.generation))

# cert-manager. After a failed issuance, it waits an hour. A certificate stays valid during its renewal.
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: cert-manager.io, kind: Certificate}
  conditionMatchers:
  - &ready {type: Ready, status: "True", success: true}
  cel:
    failed: self.status.conditions.exists(c, c.type == 'Issuing' && c.status == 'False' && c.reason != 'Issued')
    timeout: 1m
# A request whose issuer doesn't exist has the same reason as one that is under way.
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: cert-manager.io, kind: CertificateRequest}
  conditionMatchers: [*ready]
  cel:
    failed: >-
      self.status.conditions.exists(c, c.type == 'Ready' && c.status == 'False' &&
      (c.reason in ['Failed', 'Denied'] || c.message.matches('Issuer.* not found')))
    timeout: 5m
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: cert-manager.io, kind: Issuer}
  - apiGroupKindMatcher: {apiGroup: cert-manager.io, kind: ClusterIssuer}
  conditionMatchers: [*ready]

# External Secrets. It retries with a back-off of minutes, for example until new rights reach the provider.
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: external-secrets.io, kind: ExternalSecret}
  - apiGroupKindMatcher: {apiGroup: external-secrets.io, kind: PushSecret}
  - apiGroupKindMatcher: {apiGroup: external-secrets.io, kind: SecretStore}
  - apiGroupKindMatcher: {apiGroup: external-secrets.io, kind: ClusterSecretStore}
  conditionMatchers:
  - {type: Ready, status: "False", failure: true, timeout: 5m}
  - *ready
  # The operator can't validate the store of every provider.
  - {type: Ready, status: "Unknown", success: true}
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: external-secrets.io, kind: ClusterExternalSecret}
  cel:
    ready: >-
      size(self.status.?failedNamespaces.orValue([])) == 0 &&
      self.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True')

# Sealed Secrets.
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: bitnami.com, kind: SealedSecret}
  conditionMatchers:
  - {type: Synced, status: "False", failure: true, timeout: 1m}
  - {type: Synced, status: "True", success: true}

# Prometheus. Available is False or Degraded until all Pods have replayed their logs. Old Pods keep it True.
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: monitoring.coreos.com, kind: Prometheus}
  - apiGroupKindMatcher: {apiGroup: monitoring.coreos.com, kind: PrometheusAgent}
  - apiGroupKindMatcher: {apiGroup: monitoring.coreos.com, kind: Alertmanager}
  - apiGroupKindMatcher: {apiGroup: monitoring.coreos.com, kind: ThanosRuler}
  conditionMatchers:
  - {type: Reconciled, status: "False", failure: true, timeout: 1m}
  cel:
    ready: >-
      self.status.?conditions.orValue([]).all(c, c.status == 'True' ||
      c.type != 'Reconciled' && (c.type != 'Available' || self.?spec.replicas.orValue(1) == 0)) &&
      (!has(self.status.updatedReplicas) || self.status.updatedReplicas >= self.status.?replicas.orValue(0) ||
      self.?spec.updateStrategy.type.orValue('') == 'OnDelete')

# KEDA. An idle scaler is ready. One that uses its fallback can't read its metrics.
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: keda.sh, kind: ScaledObject}
  - apiGroupKindMatcher: {apiGroup: keda.sh, kind: ScaledJob}
  conditionMatchers:
  - {type: Ready, status: "False", failure: true, timeout: 5m}
  - {type: Paused, status: "True", success: true}
  cel:
    ready: >-
      self.status.conditions.exists(c, c.type == 'Ready' && c.status == 'True') &&
      !self.status.conditions.exists(c, c.type == 'Fallback' && c.status == 'True')

# CloudNativePG. Its phases are sentences.
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: postgresql.cnpg.io, kind: Cluster}
  cel:
    failed: self.status.phase.matches('(?i)unrecoverable|invalid|cannot|unable')
    timeout: 1m
    paused: >-
      self.status.phase in ['Waiting for user action', 'Cluster upgrade delayed'] ||
      self.metadata.annotations['cnpg.io/hibernation'] == 'on' ||
      self.metadata.annotations['cnpg.io/reconciliationLoop'] == 'disabled'
    ready: >-
      self.status.phase == 'Cluster in healthy state' &&
      !self.status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status != 'True')
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: postgresql.cnpg.io, kind: Database}
  - apiGroupKindMatcher: {apiGroup: postgresql.cnpg.io, kind: Publication}
  - apiGroupKindMatcher: {apiGroup: postgresql.cnpg.io, kind: Subscription}
  trustsGeneration: false
  cel:
    failed: self.status.applied == false
    timeout: 5m
    # A replica cluster leaves the field out.
    ready: self.status.?applied.orValue(true)

# Strimzi. NotReady also reports a step that timed out, which the next reconciliation continues.
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: kafka.strimzi.io, kind: Kafka}
  - apiGroupKindMatcher: {apiGroup: kafka.strimzi.io, kind: KafkaBridge}
  - apiGroupKindMatcher: {apiGroup: kafka.strimzi.io, kind: KafkaConnect}
  - apiGroupKindMatcher: {apiGroup: kafka.strimzi.io, kind: KafkaConnector}
  - apiGroupKindMatcher: {apiGroup: kafka.strimzi.io, kind: KafkaMirrorMaker2}
  - apiGroupKindMatcher: {apiGroup: kafka.strimzi.io, kind: KafkaTopic}
  - apiGroupKindMatcher: {apiGroup: kafka.strimzi.io, kind: KafkaUser}
  conditionMatchers:
  - *ready
  - {type: Unmanaged, status: "True", success: true}
  cel:
    failed: self.status.conditions.exists(c, c.type in ['Ready', 'NotReady'] && c.reason.matches('^Invalid|NotSupported'))
    timeout: 1m
    paused: self.spec.state in ['paused', 'stopped']
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: kafka.strimzi.io, kind: KafkaRebalance}
  conditionMatchers: [*ready]
  cel:
    paused: self.status.conditions.exists(c, c.type in ['ProposalReady', 'Rebalancing', 'Stopped'] && c.status == 'True')

# Elastic. A yellow cluster serves all its data, and a single node stays yellow.
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: elasticsearch.k8s.elastic.co, kind: Elasticsearch}
  cel:
    failed: self.status.phase == 'Invalid'
    timeout: 1m
    paused: &elasticPaused self.status.conditions.exists(c, c.type == 'OrchestrationPaused' && c.status == 'True')
    ready: self.status.phase == 'Ready' && self.status.health in ['green', 'yellow']
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: agent.k8s.elastic.co, kind: Agent}
  - apiGroupKindMatcher: {apiGroup: apm.k8s.elastic.co, kind: ApmServer}
  - apiGroupKindMatcher: {apiGroup: beat.k8s.elastic.co, kind: Beat}
  - apiGroupKindMatcher: {apiGroup: enterprisesearch.k8s.elastic.co, kind: EnterpriseSearch}
  - apiGroupKindMatcher: {apiGroup: kibana.k8s.elastic.co, kind: Kibana}
  - apiGroupKindMatcher: {apiGroup: logstash.k8s.elastic.co, kind: Logstash}
  - apiGroupKindMatcher: {apiGroup: maps.k8s.elastic.co, kind: ElasticMapsServer}
  cel:
    paused: *elasticPaused
    ready: "has(self.status.health) ? self.status.health == 'green' : self.status.availableNodes >= self.status.expectedNodes"

# Application packages. One broken package leaves the others of its repository usable.
- resourceMatchers:
  - apiGroupKindMatcher: {apiGroup: deckhouse.io, kind: PackageRepository}
  conditionMatchers:
  - {type: LastScanSucceeded, status: "False", failure: true, timeout: 1m}
  - {type: LastScanSucceeded, status: "True", success: true}
  cel:
    ready: "has(self.status.conditions) ? self.status.conditions.exists(c, c.reason == 'PackagesFailed') : has(self.status.packages)"
