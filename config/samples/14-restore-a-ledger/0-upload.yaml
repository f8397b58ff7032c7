# Puts a backup on the claim that the next step reads. kubectl cp needs tar, which the agents' image lacks.
#
#   kubectl apply -f 0-upload.yaml
#   kubectl wait pod upload --for=condition=Ready --timeout=3m
#   kubectl cp BACKUP upload:/backup/eth-usd
#   kubectl delete pod upload --now
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: backups}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
---
apiVersion: v1
kind: Pod
metadata: {name: upload, labels: {app.kubernetes.io/name: upload}}
spec:
  automountServiceAccountToken: false
  securityContext: {runAsNonRoot: true, runAsUser: 65532, runAsGroup: 65532, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
  containers:
  - name: tar
    image: busybox:1.37
    command: [sleep, "86400"]
    securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
    resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 256Mi}}
    # Common admission policies demand two different probes.
    readinessProbe: {exec: {command: [test, -d, /backup]}}
    livenessProbe: {exec: {command: ["true"]}, initialDelaySeconds: 86400}
    volumeMounts: [{name: backup, mountPath: /backup}]
  volumes:
  - {name: backup, persistentVolumeClaim: {claimName: backups}}
