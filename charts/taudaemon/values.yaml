# The comments become the README of the chart: go test ./controllers/test/e2e/chart -update

image:
  # The operator's image. It is the Dockerfile's target `operator`.
  repository: localhost/taudaemon
  # The tag of the operator's image.
  tag: dev
  # The digest of the operator's image, such as sha256:..., in place of the tag.
  digest: ""
  # The pull policy of the operator's image. If empty, the Kubernetes default applies.
  pullPolicy: ""

agentImage:
  # The image of the agents' pods, unless spec.pod.image names another one. It is the Dockerfile's
  # target `taud`.
  repository: localhost/taud
  # The tag of the agents' image.
  tag: dev
  # The digest of the agents' image, in place of the tag.
  digest: ""

# Secrets for pulling both images: [{name: registry}]. The agents' pods use the same names, so create
# these Secrets in the operator's namespace and in each namespace with agents.
imagePullSecrets: []

# Additional images allowed in spec.pod.image, matched exactly. Anyone who can create a TauDaemon
# can run these images with the credentials of its namespace.
allowedImages: []

# Images allowed in spec.engine.tau.image of a pod with a Secret, matched exactly.
allowedTauImages: []

# Claims allowed in spec.engine.tau.claimName of a pod with a Secret, as NAMESPACE/NAME. Anyone who
# can write to such a claim chooses the binary.
allowedTauClaims: []

# Names allowed in spec.pod.priorityClassName.
allowedPriorityClasses: []

# Taint keys allowed in spec.pod.tolerations.
allowedTolerations: []

# Labels allowed in spec.pod.labels, as KEY for any value or as KEY=VALUE.
allowedPodLabels: []

# Labels for every object that the operator creates, except Events: KEY=VALUE, or KEY for its value
# in spec.pod.labels. A change reaches running pods like a new version of the daemon.
agentPodLabels: []

# Annotations allowed in spec.pod.annotations, as KEY for any value or as KEY=VALUE.
allowedPodAnnotations: []

# Live agents buy nothing while their namespace has no RiskPolicy, so deleting one lifts no limit. A
# change reaches the agents like a new version of the daemon.
requirePolicy: false

# The namespaces that the operator watches. It then has permissions only in those. If empty, it
# watches all namespaces.
watchNamespaces: []

crds:
  # Install and upgrade the CRDs, the users' roles and the admission policies. Use false if
  # another release or an administrator installs them.
  install: true
  # Keep the CRDs and the admission policy taudaemon-in-use when the release is uninstalled. With
  # false, all TauDaemons and RiskPolicies are deleted with them, so delete Live agents first.
  keep: true

rbac:
  # Create the operator's ServiceAccount, roles and bindings. With false, they must exist already,
  # as in config/rbac. An upgrade may need more permissions.
  create: true

serviceAccount:
  # Annotations for the operator's ServiceAccount.
  annotations: {}

networkPolicy:
  # Create the NetworkPolicy that closes the operator's ports. Each agent still has its own policy.
  enabled: true

agentNetworkPolicy:
  # Create a NetworkPolicy for each daemon's pod. With false, the existing ones are deleted, and any
  # pod may read an agent's position. A strategy's pod always has its policy.
  enabled: true
  # Ingress rules to add to each daemon's NetworkPolicy, such as for a service mesh.
  extraIngress: []
  # Egress rules to add to each daemon's NetworkPolicy: [{ports: [{port: 15012}]}].
  extraEgress: []

# The namespace whose pods may read the metrics of the operator and the agents, such as monitoring. No
# other pod may read them. Your network plugin must enforce network policies.
scraperNamespace: ""

monitoring:
  # Create monitors, alerts and dashboards. Needs the Prometheus operator. Set scraperNamespace too.
  enabled: false
  # How your Prometheus discovers the pods: PodMonitor or ServiceMonitor.
  monitorKind: PodMonitor
  # The scrape interval, such as 15s. If empty, the Prometheus default applies.
  interval: ""
  # Labels by which your Prometheus selects monitors and rules, such as {release: prometheus}.
  labels: {}

# Environment variables of the operator. Agents use its proxy: [{name: HTTPS_PROXY, value: "http://proxy:3128"}].
env: []

# A ConfigMap in the release's namespace. Agents trust the certificates in its key ca.crt as well as
# the public ones. A change of the certificates restarts nothing.
agentCA: ""

# Cloud roles for the ledgers' archives, by namespace: {trading: {url: "s3://ledgers/trading",
# roleARN: "arn:..."}}. A role is used only at or below its url. Without roleARN, EKS Pod Identity
# supplies it. stsURL names a token service other than AWS's.
archiveRoles: {}

# Additional arguments for the operator. `manager --help` lists them.
# An argument with a single value overrides the one that the chart sets.
extraArgs: []

# The number of replicas. One is leader. With more than one, a PodDisruptionBudget is created.
replicas: 1

# The operator's log level: debug, info, warn or error.
logLevel: info

# Requests and limits of the operator. These are for 100 agents; each further 100 take 40m and 10Mi.
resources:
  requests: {cpu: 50m, memory: 96Mi}
  limits: {memory: 256Mi}

# The PriorityClass of the operator's pods.
priorityClassName: ""

# Nodes on which the operator may run.
nodeSelector: {}

# Taints that the operator's pods tolerate. They leave an unreachable node after 10 s, unless you name
# that taint here, because a failover needs the operator.
tolerations: []

# Affinity of the operator's pods.
affinity: {}

# How the operator's pods are spread over nodes and zones. Each constraint needs its labelSelector.
topologySpreadConstraints: []

# Labels for every object of the chart and for the operator's pods.
labels: {}

# Labels for the operator's pods, and for the pods of the chart's hooks.
podLabels: {}

# Annotations for the operator's pods, and for the pods of the chart's hooks.
podAnnotations: {}
