# The comments become the README of the chart: go test ./hack/test/e2e/chart -update

image:
  # The operator's image. `make image` builds it.
  repository: localhost/taudaemon
  # The tag of the operator's image.
  tag: dev
  # The digest of the operator's image, such as sha256:..., in place of the tag.
  digest: ""
  # When nodes pull the operator's image. If empty, Kubernetes decides.
  pullPolicy: ""

agentImage:
  # The image of the agents' pods, unless spec.pod.image names another one. `make image` builds it.
  repository: localhost/taud
  # The tag of the agents' image.
  tag: dev
  # The digest of the agents' image, in place of the tag.
  digest: ""

# Secrets for pulling the operator's image: [{name: registry}]. Agents have spec.pod.imagePullSecrets.
imagePullSecrets: []

# Other images that spec.pod.image may name, exactly as written there. Whoever may create a TauDaemon
# can run these images with the credentials of its namespace.
allowedImages: []

# The only namespaces whose TauDaemons the operator serves. It then has rights in these alone. Without
# any, it serves all namespaces.
watchNamespaces: []

# Serve only TauDaemons with the label taudaemon.io/class of this value. Without a class, serve only
# those without the label. Each class may have an operator of its own.
class: ""

crds:
  # Install and upgrade the CRD, and the roles that let people view and edit TauDaemons. Use false if
  # another release or an administrator installs them.
  install: true
  # Keep the CRD when the release is uninstalled. With false, all TauDaemons are deleted with it.
  keep: true

rbac:
  # Make the operator's ServiceAccount and its rights. With false, they must exist already, as
  # config/rbac has them. An upgrade may need more of them.
  create: true

serviceAccount:
  # Annotations for the operator's ServiceAccount.
  annotations: {}

networkPolicy:
  # Make the NetworkPolicy that closes the operator's ports. Each agent still has a policy of its own.
  enabled: true

# The namespace whose pods may read the metrics of the operator and the agents, such as monitoring. No
# other pod may read them. Your network plugin must enforce network policies.
scraperNamespace: ""

monitoring:
  # Make monitors, alerts and dashboards. This needs the Prometheus operator. Set scraperNamespace too.
  enabled: false
  # By which objects your Prometheus finds the pods: PodMonitor or ServiceMonitor.
  monitorKind: PodMonitor
  # How often Prometheus reads the metrics, such as 15s. If empty, Prometheus decides.
  interval: ""
  # Labels by which your Prometheus selects monitors and rules, such as {release: prometheus}.
  labels: {}

# Environment variables of the operator. Agents use its proxy: [{name: HTTPS_PROXY, value: "http://proxy:3128"}].
env: []

# A ConfigMap in the release's namespace. Agents trust the certificates in its key ca.crt besides the
# public ones. The operator reads it when it starts.
agentCA: ""

# More arguments of the operator. `manager --help` lists them.
extraArgs: []

# How many replicas run. Only one acts, and the others wait. Several have a PodDisruptionBudget.
replicas: 1

# What the operator logs: debug, info, warn or error.
logLevel: info

# Requests and limits of the operator.
resources:
  requests: {cpu: 10m, memory: 64Mi}
  limits: {memory: 256Mi}

# The PriorityClass of the operator's pods.
priorityClassName: ""

# Nodes on which the operator may run.
nodeSelector: {}

# Taints that the operator's pods tolerate.
tolerations: []

# Affinity of the operator's pods.
affinity: {}

# How the operator's pods are spread over nodes and zones. Each constraint needs its labelSelector.
topologySpreadConstraints: []

# Labels for every object of the chart and for the operator's pods.
labels: {}

# Labels for the operator's pods alone.
podLabels: {}

# Annotations for the operator's pods.
podAnnotations: {}
