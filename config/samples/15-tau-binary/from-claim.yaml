# For a cluster without image volumes, such as Kubernetes 1.34. Fill the claim "tau" first: see claim.yaml.
# With a Secret, as in mode Live, the operator must allow the claim. For the namespace default, add this to the chart's values:
#   allowedTauClaims: [default/tau]
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: from-claim}
spec:
  engine:
    type: Both
    tau: {claimName: tau}
  tick: {interval: 5s}
  economics: {tradeQuantity: "10", feeBpsBuy: 5, feeBpsSell: 5}
