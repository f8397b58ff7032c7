apiVersion: v2
name: taudaemon
description: The TauDaemon operator. It runs trading agents that take on risk only where a formal specification allows it.
home: https://github.com/taudaemon/taudaemon
sources: [https://github.com/taudaemon/taudaemon]
type: application
version: 0.8.0
appVersion: 0.8.0
# Kubernetes 1.31 to 1.33 refuse both CRDs, because the estimated cost of their validation rules exceeds the budget.
# The -0 admits versions such as 1.34.1-eks.
kubeVersion: ">=1.34.0-0"
# The default images again. Helm hides the defaults of a value that is set to null, as the upgrade does.
annotations:
  taudaemon.io/image: localhost/taudaemon:dev
  taudaemon.io/agentImage: localhost/taud:dev
