# Your own Tau binary decides, and the embedded engine checks each verdict. Read Tau's licence first: see docs/trust/tau-binary.md.
# The image is any system in which Tau is installed. This project's tests run the sample with a stand-in, not with Tau.
# Image volumes need Kubernetes 1.35. For 1.34, see claim.yaml.
# With a Secret, as in mode Live, the operator must allow the image. Add this to the chart's values:
#   allowedTauImages: [registry.example/tau:695728b9]
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: from-image}
spec:
  engine:
    type: Both
    tau: {image: "registry.example/tau:695728b9", path: /usr/bin/tau}
  tick: {interval: 5s}
  economics: {tradeQuantity: "10", feeBpsBuy: 5, feeBpsSell: 5}
