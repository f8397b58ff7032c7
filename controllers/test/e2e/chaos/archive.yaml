# The archive of all rounds that have one. The operator can't know the port in a Secret, so a second
# policy opens it.
apiVersion: v1
kind: Secret
metadata: {name: NAME, namespace: chaos}
stringData:
  url: URL
  region: us-east-1
  access-key-id: KEY_ID
  secret-access-key: SECRET
  ledger-key: 6f1c0b7e9a2d48c3b5e7f0a19d3c5b7e2a4c6e8f0b1d3f5a7c9e1b3d5f7a9c0e
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: NAME, namespace: chaos}
spec:
  podSelector: {matchLabels: {app.kubernetes.io/name: taudaemon}}
  policyTypes: [Egress]
  egress: [{ports: [{port: PORT}]}]
