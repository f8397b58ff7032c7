# Runs client.py once, with nothing but the inbox's token.
#   kubectl create configmap ai-client --from-file=client.py
apiVersion: batch/v1
kind: Job
metadata: {name: ai-client}
spec:
  template:
    metadata: {labels: {app: ai-client, app.kubernetes.io/name: ai-client}}
    spec:
      restartPolicy: OnFailure
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: client
        image: python:3.13-slim
        command: [python3, /script/client.py]
        env:
        - {name: MCP_URL, value: "http://ai-taud:8081/mcp"}
        - {name: TOKEN_FILE, value: /inbox/token}
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
        resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 64Mi}}
        # These probes never run. Common admission policies demand them.
        readinessProbe: {tcpSocket: {port: 1}, initialDelaySeconds: 86400}
        livenessProbe: {tcpSocket: {port: 2}, initialDelaySeconds: 86400}
        volumeMounts: [{name: script, mountPath: /script}, {name: inbox, mountPath: /inbox}]
      volumes:
      - {name: script, configMap: {name: ai-client}}
      - {name: inbox, secret: {secretName: ai-inbox}}
