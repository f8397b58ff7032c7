# For a cluster without image volumes: the claim "tau" holds the image's files, with the loader and the libraries.
# The binary runs only the kernel, and the kernel is your own:
#   kubectl create configmap my-specs --from-file=kernel.tau=my-kernel.tau
# A Job proves it, and the condition SpecsProven shows the result. Mode Live waits for that proof.
# With a Secret, as in mode Live, the operator must allow the claim (allowedTauClaims).
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: from-claim}
spec:
  engine:
    type: Both
    tau: {claimName: tau}
    specs: {configMapRef: {name: my-specs}}
  tick: {interval: 5s}
  economics: {tradeQuantity: "10", feeBpsBuy: 5, feeBpsSell: 5}
