# kagent lets a language model decide once an hour. These resources are in kagent's namespace, where its
# ModelConfig is. They need a Secret ai-inbox there: see docs/strategies/mcp.md.
apiVersion: kagent.dev/v1alpha2
kind: RemoteMCPServer
metadata: {name: ai, namespace: kagent}
spec:
  description: Reads the trading agent ai, and proposes trades to it.
  url: http://ai-taud.default:8081/mcp # Replace default with the TauDaemon's namespace.
  protocol: STREAMABLE_HTTP
  timeout: 60s
  headersFrom:
  - name: Authorization
    valueFrom: {type: Secret, name: ai-inbox, key: authorization}
---
apiVersion: kagent.dev/v1alpha2
kind: Agent
metadata: {name: trader, namespace: kagent}
spec:
  type: Declarative
  description: Decides whether to hold ETH.
  declarative:
    modelConfig: default-model-config
    systemMessage: >-
      Call get_status and get_candles. Then decide whether to hold ETH, and call propose if that is a change.
    tools:
    - type: McpServer
      mcpServer:
        apiGroup: kagent.dev
        kind: RemoteMCPServer
        name: ai
        toolNames: [get_status, get_candles, get_trades, get_history, explain_tick, get_proposal, propose]
---
# A kagent Agent acts only when it gets a message, so this job sends one each hour.
apiVersion: batch/v1
kind: CronJob
metadata: {name: trader, namespace: kagent}
spec:
  schedule: "@hourly"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0
      template:
        metadata: {labels: {app.kubernetes.io/name: ask-trader}}
        spec:
          restartPolicy: Never
          automountServiceAccountToken: false
          securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
          containers:
          - name: ask
            image: curlimages/curl:8.11.1
            securityContext:
              allowPrivilegeEscalation: false
              readOnlyRootFilesystem: true
              capabilities: {drop: [ALL]}
            resources: {requests: {cpu: 10m, memory: 16Mi}, limits: {memory: 64Mi}}
            # These probes never run. Common admission policies demand them.
            readinessProbe: {tcpSocket: {port: 1}, initialDelaySeconds: 86400}
            livenessProbe: {tcpSocket: {port: 2}, initialDelaySeconds: 86400}
            env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
            args:
            - --fail-with-body
            - --max-time
            - "600"
            - --json
            - >-
              {"jsonrpc": "2.0", "id": 1, "method": "message/send", "params": {"message":
              {"kind": "message", "role": "user", "messageId": "$(POD)",
              "parts": [{"kind": "text", "text": "Decide now."}]}}}
            - http://kagent-controller:8083/api/a2a/kagent/trader/
