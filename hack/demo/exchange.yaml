# The recorded prices, and the simulated exchange and object store: see daemon/test/fake/exchange.
apiVersion: v1
kind: Service
metadata: {name: exchange}
spec:
  selector: {app: exchange}
  ports: [{name: http, port: 80, targetPort: 8080}, {name: https, port: 443, targetPort: 8443}]
---
apiVersion: v1
kind: Pod
metadata: {name: exchange, labels: {app: exchange}}
spec:
  automountServiceAccountToken: false
  securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
  containers:
  - name: exchange
    image: localhost/demo-exchange:dev
    imagePullPolicy: IfNotPresent
    command: [/exchange]
    env:
    - {name: HTTP_ADDRESS, value: ":8080"}
    - {name: HTTPS_ADDRESS, value: ":8443"}
    - {name: TLS_DIR, value: /tls}
    ports: [{containerPort: 8080}, {containerPort: 8443}]
    securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
    resources: {requests: {cpu: 50m, memory: 16Mi}, limits: {memory: 128Mi}}
    volumeMounts: [{name: tls, mountPath: /tls}]
  volumes: [{name: tls, secret: {secretName: exchange}}]
