# For a cluster without image volumes, such as Kubernetes 1.34. The Job copies the files of your Tau image into the
# claim "tau". The image needs sh and cp. docs/trust/tau-binary.md has the steps, also those of an upgrade.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: tau}
spec:
  accessModes: [ReadWriteOnce]   # agents on several nodes need ReadWriteMany
  resources: {requests: {storage: 2Gi}}   # at least the size of the unpacked image
---
apiVersion: batch/v1
kind: Job
metadata: {name: copy-tau}
spec:
  backoffLimit: 0
  template:
    metadata: {labels: {app.kubernetes.io/name: copy-tau}}
    spec:
      restartPolicy: Never
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 65532, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
      # A claim may be tied to a node or a zone. For an upgrade, it must be the one in which the agent runs.
      affinity:
        podAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 100
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector: {matchLabels: {taudaemon.io/name: from-claim}}   # your agent's name
      containers:
      - name: copy
        image: &image registry.example/tau:695728b9   # your image
        env:
        - {name: TAU, value: /usr/bin/tau}   # the agent's spec.engine.tau.path
        - {name: IMAGE, value: *image}
        - {name: LC_ALL, value: C}
        command: [sh, -ec]
        args:
        - |
          # Only an empty claim is filled, because an agent may be running the files of any other.
          if [ -s /claim/.filled-from ]; then
            read -r old </claim/.filled-from
            echo "The claim holds $old, and stays as it is. To upgrade Tau, fill a claim with a new name."
            [ "$old" = "$IMAGE" ]
            exit
          fi
          for path in /claim/*; do
            [ "$path" = /claim/lost+found ] || [ ! -e "$path" ] ||
              { echo "The claim is not empty. Fill a claim with a new name, or delete this one if no agent uses it."; exit 1; }
          done
          [ -r "$TAU" ] || { echo "The image has no $TAU that every user may read. Correct TAU or the image."; exit 1; }
          # Device files, and files that only their owner may read, are left out. Any other error ends the Job.
          for path in /*; do
            case $path in /claim | /dev | /proc | /run | /sys) continue ;; esac
            cp -RP "$path" /claim || [ $? = 1 ] || echo "cp was killed, or is missing."
          done 2>&1 | while read -r error; do
            case $error in *"Permission denied" | *"Operation not permitted") ;; *) echo "$error"; exit 1 ;; esac
          done
          [ -L "/claim$TAU" ] || [ -e "/claim$TAU" ] || { echo "$TAU could not be copied into the claim."; exit 1; }
          echo "$IMAGE" >/claim/.filled-from
          echo "The claim now holds $IMAGE."
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
        resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 256Mi}}
        # These probes never run. Common admission policies demand them.
        readinessProbe: {tcpSocket: {port: 1}, initialDelaySeconds: 86400}
        livenessProbe: {tcpSocket: {port: 2}, initialDelaySeconds: 86400}
        volumeMounts: [{name: tau, mountPath: /claim}]
      volumes: [{name: tau, persistentVolumeClaim: {claimName: tau}}]
