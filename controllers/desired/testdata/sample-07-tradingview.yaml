metadata:
  annotations:
    kubectl.kubernetes.io/default-container: taud
    taudaemon.io/ledger: paper-ETH-USD
    taudaemon.io/template-digest: 8bbebccace29e2f87cc7e77b2f3e62221bcadb956dd4aea12c716ef846c45434
  labels:
    app.kubernetes.io/managed-by: taudaemon-operator
    app.kubernetes.io/name: taudaemon
    taudaemon.io/name: eth-alerts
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
      value: eth-alerts-taud
    - name: GOMEMLIMIT
      value: 64MiB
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
      value: /var/lib/taud/ledger/paper-ETH-USD
    - name: TAUD_SECRETS_DIR
      value: /secrets
    - name: TAUD_TOKEN_DIR
      value: /var/run/secrets/kubernetes.io/serviceaccount
    - name: TAUD_LISTEN
      value: :8080
    - name: TAUD_INBOX_LISTEN
      value: :8081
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
    - containerPort: 8081
      name: inbox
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
  serviceAccountName: eth-alerts-taud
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
      name: eth-alerts-taud-476d1cc076
    name: config
  - name: data
    persistentVolumeClaim:
      claimName: eth-alerts-taud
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
  - name: secrets
    projected:
      defaultMode: 288
      sources:
      - secret:
          items:
          - key: allowed-inbox
            path: tradingview/allowed-inbox
          - key: token
            path: tradingview/token
          name: tradingview
          optional: false
      - secret:
          items:
          - key: allowed-hosts
            path: tradingview/allowed-hosts
          - key: allowed-chain
            path: tradingview/allowed-chain
          - key: allowed-router
            path: tradingview/allowed-router
          - key: allowed-burn-address
            path: tradingview/allowed-burn-address
          - key: allowed-markets
            path: tradingview/allowed-markets
          - key: max-order
            path: tradingview/max-order
          - key: max-daily-buys
            path: tradingview/max-daily-buys
          - key: token-decimals
            path: tradingview/token-decimals
          name: tradingview
          optional: true
