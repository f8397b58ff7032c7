apiVersion: apps/v1
kind: Deployment
metadata:
  name: taudaemon-manager
  namespace: taudaemon-system
  labels:
    app.kubernetes.io/name: taudaemon
    app.kubernetes.io/component: manager
spec:
  replicas: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: taudaemon
      app.kubernetes.io/component: manager
  template:
    metadata:
      labels:
        app.kubernetes.io/name: taudaemon
        app.kubernetes.io/component: manager
    spec:
      serviceAccountName: taudaemon-manager
      terminationGracePeriodSeconds: 15
      securityContext:
        runAsNonRoot: true
        seccompProfile: {type: RuntimeDefault}
      # A failover needs the operator, so it leaves a dead node early.
      tolerations:
      - {key: node.kubernetes.io/unreachable, operator: Exists, effect: NoExecute, tolerationSeconds: 10}
      containers:
      - name: manager
        image: localhost/taudaemon:dev
        command: [/manager]
        args: [--metrics-bind-address=:8080, --health-probe-bind-address=:8081]
        env:
        # The image of the agents' pods.
        - {name: TAUD_IMAGE, value: localhost/taud:dev}
        ports:
        - {name: metrics, containerPort: 8080}
        - {name: probes, containerPort: 8081}
        livenessProbe:
          httpGet: {path: /healthz, port: probes}
          initialDelaySeconds: 5
        readinessProbe:
          httpGet: {path: /readyz, port: probes}
          periodSeconds: 5
        resources:
          requests: {cpu: 50m, memory: 96Mi}
          limits: {memory: 256Mi}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
