# Commit 1. The pod uses your agents' image, and retries until the agent has stopped. A
# ledger that is on the volume already is kept next to the restored one.
# A Live agent that holds a position stops only if it is halted, so first run: kubectl tau halt eth-usd
apiVersion: taudaemon.io/v1alpha1
kind: TauDaemon
metadata: {name: eth-usd}
spec:
  market: ETH/USD
  oracle: {exchanges: [Kraken, Coinbase, Bitstamp]}
  economics: {tradeQuantity: "0.1"}
  suspend: true
---
apiVersion: v1
kind: Pod
metadata: {name: restore, labels: {app.kubernetes.io/name: restore}}
spec:
  restartPolicy: OnFailure
  automountServiceAccountToken: false
  securityContext: {runAsNonRoot: true, runAsUser: 65532, runAsGroup: 65532, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
  containers:
  - name: taud
    image: localhost/taud:dev # replace it with your agentImage
    command: [/taud, ledger, restore, /backup/eth-usd, /var/lib/taud/ledger/paper-ETH-USD]
    securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
    resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 1Gi}}
    # These probes never run. Common admission policies demand them.
    readinessProbe: {tcpSocket: {port: 1}, initialDelaySeconds: 86400}
    livenessProbe: {tcpSocket: {port: 2}, initialDelaySeconds: 86400}
    volumeMounts: [{name: data, mountPath: /var/lib/taud}, {name: backup, mountPath: /backup, readOnly: true}]
  volumes:
  - {name: data, persistentVolumeClaim: {claimName: eth-usd-taud}} # status.daemon.pod without -0
  - {name: backup, persistentVolumeClaim: {claimName: backups}}
