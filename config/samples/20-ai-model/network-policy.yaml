# Lets the pods with the label app: ai-client reach DNS and the agent's inbox, and nothing else.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: ai-client}
spec:
  podSelector: {matchLabels: {app: ai-client}}
  policyTypes: [Egress]
  egress:
  - to:
    - podSelector: {matchLabels: {taudaemon.io/name: ai}}
      # If the client is in another namespace, apply this policy there, and name the agent's namespace:
      # namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: trading}}
    ports: [{port: 8081}]
  # A policy sees the port of the DNS pod, which is 1053 or 5353 in some clusters.
  - ports: [{port: 53, protocol: UDP}, {port: 1053, protocol: UDP}, {port: 5353, protocol: UDP}]
  - ports: [{port: 53}, {port: 1053}, {port: 5353}]
