# Flux's health of a TauDaemon: fields for the Flux Kustomization that applies your agents. Flux judges
# TauDaemons the same without them. Change `current` to wait for more, such as trading:
#   status.state == 'Running'
# Flux does not judge what it has pruned, so a deletion that waits shows only in a successor, which fails.
apiVersion: kustomize.toolkit.fluxcd.io/v1
kind: Kustomization
spec:
  wait: true
  timeout: 3m # Flux applies no other commit while it waits
  healthCheckExprs:
  - apiVersion: taudaemon.io/v1alpha1
    kind: TauDaemon
    inProgress: status.?conditions.orValue([]).exists(c, c.type == 'Reconciling' && c.status == 'True')
    failed: status.?conditions.orValue([]).exists(c, c.type == 'Stalled' && c.status == 'True')
    current: status.?conditions.orValue([]).exists(c, c.type == 'Ready' && c.status == 'True')
  # Without this entry, Flux does not wait until the daemons report the policy.
  - apiVersion: taudaemon.io/v1alpha1
    kind: RiskPolicy
    current: status.?conditions.orValue([]).exists(c, c.type == 'Enforced' && c.status == 'True')
