metadata:
  annotations:
    taudaemon.io/ledger: paper-ETH-USD
    taudaemon.io/template-digest: 4bb16e291ebe1cd155ebc1723a6afb4603c90c21057ab938db7d9ee7d94bf67a
  labels:
    app.kubernetes.io/managed-by: taudaemon-operator
    app.kubernetes.io/name: taudaemon
    taudaemon.io/name: eth-usd
spec:
  automountServiceAccountToken: false
  containers:
  - args:
    - run
    - --config
    - /etc/taud/taud.toml
    command:
    - /taud
    env:
    - name: POD_UID
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: metadata.uid
    - name: POD_NAME
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: metadata.name
    - name: POD_NAMESPACE
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: metadata.namespace
    - name: NODE_NAME
      valueFrom:
        fieldRef:
          apiVersion: v1
          fieldPath: spec.nodeName
    - name: LEASE_NAME
      value: eth-usd-taud
    - name: HTTPS_PROXY
      value: http://proxy.corp.example:3128
    - name: TAUD_CA_DIR
      value: /etc/taud-ca
    image: registry.corp.example/taudaemon:1.0
    livenessProbe:
      failureThreshold: 6
      httpGet:
        path: /livez
        port: http
        scheme: HTTP
      periodSeconds: 10
      timeoutSeconds: 2
    name: taud
    ports:
    - containerPort: 8080
      name: http
      protocol: TCP
    readinessProbe:
      failureThreshold: 2
      httpGet:
        path: /readyz
        port: http
        scheme: HTTP
      periodSeconds: 2
      timeoutSeconds: 2
    resources:
      limits:
        memory: 128Mi
      requests:
        cpu: 20m
        memory: 64Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    startupProbe:
      failureThreshold: 120
      httpGet:
        path: /livez
        port: http
        scheme: HTTP
      periodSeconds: 1
      timeoutSeconds: 2
    volumeMounts:
    - mountPath: /etc/taud
      name: config
      readOnly: true
    - mountPath: /var/lib/taud
      name: data
    - mountPath: /var/run/secrets/kubernetes.io/serviceaccount
      name: token
      readOnly: true
    - mountPath: /etc/taud-ca
      name: certificates
      readOnly: true
  enableServiceLinks: false
  imagePullSecrets:
  - name: registry
  securityContext:
    fsGroup: 65532
    fsGroupChangePolicy: OnRootMismatch
    runAsGroup: 65532
    runAsNonRoot: true
    runAsUser: 65532
    seccompProfile:
      type: RuntimeDefault
  serviceAccountName: eth-usd-taud
  terminationGracePeriodSeconds: 60
  topologySpreadConstraints:
  - labelSelector:
      matchLabels:
        app.kubernetes.io/name: taudaemon
    maxSkew: 1
    topologyKey: kubernetes.io/hostname
    whenUnsatisfiable: ScheduleAnyway
  volumes:
  - configMap:
      defaultMode: 292
      name: eth-usd-taud-8153a7536f
    name: config
  - name: data
    persistentVolumeClaim:
      claimName: eth-usd-taud
  - name: token
    projected:
      defaultMode: 288
      sources:
      - serviceAccountToken:
          expirationSeconds: 3600
          path: token
      - configMap:
          items:
          - key: ca.crt
            path: ca.crt
          name: kube-root-ca.crt
      - downwardAPI:
          items:
          - fieldRef:
              apiVersion: v1
              fieldPath: metadata.namespace
            path: namespace
  - name: certificates
    projected:
      defaultMode: 292
      sources:
      - configMap:
          name: corp-ca
