---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: taudaemon-manager
  namespace: taudaemon-system
  labels:
    app.kubernetes.io/name: taudaemon
    app.kubernetes.io/component: manager
    app.kubernetes.io/instance: taudaemon
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: taudaemon-0.1.0
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: taudaemon
      app.kubernetes.io/component: manager
  policyTypes: [Ingress]

---
apiVersion: v1
kind: ServiceAccount
metadata:
  labels:
    app.kubernetes.io/component: manager
    app.kubernetes.io/instance: taudaemon
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: taudaemon
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: taudaemon-0.1.0
  name: taudaemon-manager
  namespace: taudaemon-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/component: manager
    app.kubernetes.io/instance: taudaemon
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: taudaemon
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: taudaemon-0.1.0
  name: taudaemon-manager
rules:
- apiGroups:
  - ""
  resources:
  - configmaps
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - ""
  resources:
  - persistentvolumeclaims
  - serviceaccounts
  - services
  verbs:
  - create
  - get
  - list
  - patch
  - watch
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - delete
  - get
  - list
  - watch
- apiGroups:
  - apps
  resources:
  - statefulsets
  verbs:
  - create
  - get
  - list
  - patch
  - watch
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - create
  - get
  - list
  - patch
  - update
  - watch
- apiGroups:
  - discovery.k8s.io
  resourceNames:
  - kubernetes
  resources:
  - endpointslices
  verbs:
  - get
- apiGroups:
  - events.k8s.io
  resources:
  - events
  verbs:
  - create
  - patch
- apiGroups:
  - networking.k8s.io
  resources:
  - networkpolicies
  verbs:
  - create
  - get
  - list
  - patch
  - watch
- apiGroups:
  - rbac.authorization.k8s.io
  resources:
  - rolebindings
  - roles
  verbs:
  - create
  - get
  - list
  - patch
  - watch
- apiGroups:
  - taudaemon.io
  resources:
  - taudaemons
  verbs:
  - get
  - list
  - patch
  - watch
- apiGroups:
  - taudaemon.io
  resources:
  - taudaemons/finalizers
  verbs:
  - update
- apiGroups:
  - taudaemon.io
  resources:
  - taudaemons/status
  verbs:
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/component: manager
    app.kubernetes.io/instance: taudaemon
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: taudaemon
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: taudaemon-0.1.0
    rbac.authorization.k8s.io/aggregate-to-view: "true"
  name: taudaemon-viewer
rules:
- apiGroups:
  - taudaemon.io
  resources:
  - taudaemons
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - taudaemon.io
  resources:
  - taudaemons/status
  verbs:
  - get
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    app.kubernetes.io/component: manager
    app.kubernetes.io/instance: taudaemon
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: taudaemon
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: taudaemon-0.1.0
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
  name: taudaemon-editor
rules:
- apiGroups:
  - taudaemon.io
  resources:
  - taudaemons
  verbs:
  - get
  - list
  - watch
  - create
  - update
  - patch
  - delete
  - deletecollection
- apiGroups:
  - taudaemon.io
  resources:
  - taudaemons/status
  verbs:
  - get

---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata:
  labels:
    app.kubernetes.io/component: manager
    app.kubernetes.io/instance: taudaemon
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: taudaemon
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: taudaemon-0.1.0
  name: taudaemon-manager
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: taudaemon-manager
subjects:
- kind: ServiceAccount
  name: taudaemon-manager
  namespace: taudaemon-system
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  labels:
    app.kubernetes.io/component: manager
    app.kubernetes.io/instance: taudaemon
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: taudaemon
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: taudaemon-0.1.0
  name: taudaemon-leader-election
  namespace: taudaemon-system
rules:
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - create
- apiGroups:
  - coordination.k8s.io
  resourceNames:
  - taudaemon-operator
  resources:
  - leases
  verbs:
  - get
  - update
- apiGroups:
  - ""
  - events.k8s.io
  resources:
  - events
  verbs:
  - create
  - patch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  labels:
    app.kubernetes.io/component: manager
    app.kubernetes.io/instance: taudaemon
    app.kubernetes.io/managed-by: Helm
    app.kubernetes.io/name: taudaemon
    app.kubernetes.io/version: 0.1.0
    helm.sh/chart: taudaemon-0.1.0
  name: taudaemon-leader-election
  namespace: taudaemon-system
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: taudaemon-leader-election
subjects:
- kind: ServiceAccount
  name: taudaemon-manager
  namespace: taudaemon-system
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: taudaemon-manager
  namespace: taudaemon-system
  labels:
    app.kubernetes.io/name: taudaemon
    app.kubernetes.io/component: manager
    app.kubernetes.io/instance: taudaemon
    app.kubernetes.io/version: "0.1.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: taudaemon-0.1.0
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
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile: {type: RuntimeDefault}
      containers:
      - name: manager
        image: localhost/taudaemon:dev
        command: [/manager]
        args:
        - --metrics-bind-address=:8080
        - --health-probe-bind-address=:8081
        env:
        - {name: TAUD_IMAGE, value: "{{ .Values.agentImage.repository }}:dev"}
        ports:
        - {name: metrics, containerPort: 8080}
        - {name: probes, containerPort: 8081}
        livenessProbe:
          httpGet: {path: /healthz, port: probes}
          initialDelaySeconds: 5
        readinessProbe:
          httpGet: {path: /readyz, port: probes}
          periodSeconds: 5
        resources: {"limits":{"memory":"256Mi"},"requests":{"cpu":"10m","memory":"64Mi"}}
        securityContext:
          allowPrivilegeEscalation: false
          readOnlyRootFilesystem: true
          capabilities: {drop: [ALL]}
