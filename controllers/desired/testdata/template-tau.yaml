metadata:
  annotations:
    kubectl.kubernetes.io/default-container: taud
    taudaemon.io/ledger: paper
    taudaemon.io/template-digest: 11530c2582d78b442f1ba04418c353aa2c8fa0895a859ac879f2abeab126ccd6
  labels:
    app.kubernetes.io/managed-by: taudaemon-operator
    app.kubernetes.io/name: taudaemon
    taudaemon.io/name: eth-usd
spec:
  automountServiceAccountToken: false
  containers:
  - args:
    - run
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
    - name: GOMEMLIMIT
      value: 64MiB
    - name: TMPDIR
      value: /run/taud
    - name: TAUD_MEMORY_LIMIT
      valueFrom:
        resourceFieldRef:
          divisor: "1"
          resource: limits.memory
    - name: TAUD_CONFIG
      value: /etc/taud/agent.yaml
    - name: TAUD_ADMITTED
      value: "true"
    - name: TAUD_SPECS_DIR
      value: /etc/taud
    - name: TAUD_KERNEL
      value: /etc/taud/v35_integrated.tau
    - name: TAUD_DATA_DIR
      value: /var/lib/taud
    - name: TAUD_LEDGER_DIR
      value: /var/lib/taud/ledger/paper
    - name: TAUD_SECRETS_DIR
      value: /secrets
    - name: TAUD_TOKEN_DIR
      value: /var/run/secrets/kubernetes.io/serviceaccount
    - name: TAUD_LISTEN
      value: :8080
    - name: TAUD_TAU_ROOT
      value: /opt/tau
    image: registry.test/taud:1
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
        memory: 1568Mi
      requests:
        cpu: 500m
        memory: 1072Mi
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
    - mountPath: /opt/tau
      name: tau
      readOnly: true
    - mountPath: /run/taud
      name: run
    - mountPath: /secrets
      name: secrets
      readOnly: true
  enableServiceLinks: false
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
      name: eth-usd-taud-04cd9e062d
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
  - image:
      pullPolicy: IfNotPresent
      reference: registry.test/tau:1
    name: tau
  - emptyDir:
      medium: Memory
      sizeLimit: 64Mi
    name: run
  - name: secrets
    projected:
      defaultMode: 288
      sources:
      - secret:
          items:
          - key: allowed-hosts
            path: feed/allowed-hosts
          - key: token
            path: feed/token
          name: feed
          optional: false
      - secret:
          items:
          - key: allowed-chain
            path: feed/allowed-chain
          - key: allowed-router
            path: feed/allowed-router
          - key: allowed-burn-address
            path: feed/allowed-burn-address
          - key: allowed-markets
            path: feed/allowed-markets
          - key: max-order
            path: feed/max-order
          - key: max-daily-buys
            path: feed/max-daily-buys
          - key: token-decimals
            path: feed/token-decimals
          name: feed
          optional: true
      - secret:
          items:
          - key: allowed-hosts
            path: pyth/allowed-hosts
          - key: token
            path: pyth/token
          name: pyth
          optional: false
      - secret:
          items:
          - key: allowed-chain
            path: pyth/allowed-chain
          - key: allowed-router
            path: pyth/allowed-router
          - key: allowed-burn-address
            path: pyth/allowed-burn-address
          - key: allowed-markets
            path: pyth/allowed-markets
          - key: max-order
            path: pyth/max-order
          - key: max-daily-buys
            path: pyth/max-daily-buys
          - key: token-decimals
            path: pyth/token-decimals
          name: pyth
          optional: true
