apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata:
  generation: 3
  name: eth-usd
status:
  conditions:
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the pod has not been created yet
    observedGeneration: 3
    reason: WaitingForPod
    status: Unknown
    type: CanBuy
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the pod has not been created yet
    observedGeneration: 3
    reason: WaitingForPod
    status: Unknown
    type: Healthy
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the pod has not been created yet
    observedGeneration: 3
    reason: WaitingForPod
    status: Unknown
    type: LedgerConsistent
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the pod has not been created yet
    observedGeneration: 3
    reason: WaitingForPod
    status: "False"
    type: Ready
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: the pod has not been created yet
    observedGeneration: 3
    reason: WaitingForPod
    status: "True"
    type: Reconciling
  - lastTransitionTime: "2026-01-02T03:04:05Z"
    message: waiting for a pod to run the latest manifest (generation 3)
    observedGeneration: 3
    reason: WaitingForPod
    status: Unknown
    type: UpToDate
  observedGeneration: 3
  state: Pending
