apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: unseen-edit, generation: 8}
status:
  observedGeneration: 7
  state: Running
  conditions:
  - {type: Ready, status: "True", reason: Ready, message: "running as specified", observedGeneration: 7, lastTransitionTime: "2026-12-17T13:00:00Z"}
  - {type: UpToDate, status: "True", reason: UpToDate, message: "the pod has generation 7", observedGeneration: 7, lastTransitionTime: "2026-12-17T13:00:00Z"}
