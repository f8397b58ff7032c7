apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: no-operator, generation: 1}
status:
  observedGeneration: -1
