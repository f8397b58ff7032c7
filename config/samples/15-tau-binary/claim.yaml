# For a cluster without image volumes, such as Kubernetes 1.34. The Job copies the Tau binary with its loader and
# libraries from your image into the claim "tau". Name your image below, and then run:
#   kubectl apply -f claim.yaml
#   kubectl wait job copy-tau --for condition=Complete --timeout 5m
#   kubectl apply -f from-claim.yaml
# The image needs sh and cp.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: tau}
spec:
  accessModes: [ReadWriteOnce]   # agents on several nodes need ReadWriteMany
  resources: {requests: {storage: 2Gi}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: copy-tau}
spec:
  backoffLimit: 2
  template:
    metadata: {labels: {app.kubernetes.io/name: copy-tau}}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 65532, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: copy
        image: registry.example/tau:695728b9
        command: [sh, -ec]
        args:
        - for path in /usr /lib /lib64 /etc/ld.so.conf*; do [ ! -e $path ] || cp -RPf --parents $path /tau; done
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
        resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 256Mi}}
        # These probes never run. Common admission policies demand them.
        readinessProbe: {tcpSocket: {port: 1}, initialDelaySeconds: 86400}
        livenessProbe: {tcpSocket: {port: 2}, initialDelaySeconds: 86400}
        volumeMounts: [{name: tau, mountPath: /tau}]
      volumes: [{name: tau, persistentVolumeClaim: {claimName: tau}}]
