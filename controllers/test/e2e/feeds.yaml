# Three sources of one recorded series, each a deployment of its own, so that each can fail by itself.
apiVersion: v1
kind: Namespace
metadata: {name: feeds, labels: {pod-security.kubernetes.io/enforce: restricted}}
---
apiVersion: v1
kind: Service
metadata: {name: feed-a, namespace: feeds}
spec:
  selector: {app: feed-a}
  ports: [{port: 80, targetPort: 8080}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: feed-a, namespace: feeds}
spec:
  selector: {matchLabels: {app: feed-a}}
  template:
    metadata: {labels: {app: feed-a}}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 1
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: feed
        image: localhost/pricefeed:dev
        imagePullPolicy: IfNotPresent
        args: [--listen=:8080, --step=1s]
        ports: [{containerPort: 8080}]
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 1}
        resources: {requests: {cpu: 5m, memory: 8Mi}, limits: {memory: 32Mi}}
---
apiVersion: v1
kind: Service
metadata: {name: feed-b, namespace: feeds}
spec:
  selector: {app: feed-b}
  ports: [{port: 80, targetPort: 8080}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: feed-b, namespace: feeds}
spec:
  selector: {matchLabels: {app: feed-b}}
  template:
    metadata: {labels: {app: feed-b}}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 1
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: feed
        image: localhost/pricefeed:dev
        imagePullPolicy: IfNotPresent
        args: [--listen=:8080, --step=1s]
        ports: [{containerPort: 8080}]
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 1}
        resources: {requests: {cpu: 5m, memory: 8Mi}, limits: {memory: 32Mi}}
---
apiVersion: v1
kind: Service
metadata: {name: feed-c, namespace: feeds}
spec:
  selector: {app: feed-c}
  ports: [{port: 80, targetPort: 8080}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: feed-c, namespace: feeds}
spec:
  selector: {matchLabels: {app: feed-c}}
  template:
    metadata: {labels: {app: feed-c}}
    spec:
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 1
      securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}
      containers:
      - name: feed
        image: localhost/pricefeed:dev
        imagePullPolicy: IfNotPresent
        args: [--listen=:8080, --step=1s]
        ports: [{containerPort: 8080}]
        securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
        readinessProbe: {httpGet: {path: /healthz, port: 8080}, periodSeconds: 1}
        resources: {requests: {cpu: 5m, memory: 8Mi}, limits: {memory: 32Mi}}
