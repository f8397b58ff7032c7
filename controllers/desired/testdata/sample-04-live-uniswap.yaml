metadata:
  annotations:
    kubectl.kubernetes.io/default-container: taud
    taudaemon.io/ledger: live-ETH-USD
    taudaemon.io/strategy-digest: 250a09a0ebb06f3710f7515b76ae71260b4db9bceab6696e3da4d28b0dd78c67
    taudaemon.io/template-digest: 15364959f73f7f84627b7c1463ef4f0e3aab3d612e769a1a6b5e373f6360df8d
  labels:
    app.kubernetes.io/managed-by: taudaemon-operator
    app.kubernetes.io/name: taudaemon
    taudaemon.io/name: eth-usdc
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
      value: eth-usdc-taud
    - name: GOMEMLIMIT
      value: 208MiB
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
      value: /var/lib/taud/ledger/live-ETH-USD
    - name: TAUD_SECRETS_DIR
      value: /secrets
    - name: TAUD_TOKEN_DIR
      value: /var/run/secrets/kubernetes.io/serviceaccount
    - name: TAUD_LISTEN
      value: :8080
    - name: TAUD_STRATEGY_ADDRESS
      value: eth-usdc-strategy.trading.svc:8082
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
        memory: 416Mi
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
  serviceAccountName: eth-usdc-taud
  terminationGracePeriodSeconds: 330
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
      name: eth-usdc-taud-a65082fd16
    name: config
  - name: data
    persistentVolumeClaim:
      claimName: eth-usdc-taud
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
          - key: allowed-chain
            path: wallet/allowed-chain
          - key: allowed-hosts
            path: wallet/allowed-hosts
          - key: infura
            path: wallet/infura
          - key: key
            path: wallet/key
          name: wallet
          optional: false
      - secret:
          items:
          - key: allowed-router
            path: wallet/allowed-router
          - key: allowed-burn-address
            path: wallet/allowed-burn-address
          - key: allowed-markets
            path: wallet/allowed-markets
          - key: max-order
            path: wallet/max-order
          - key: max-daily-buys
            path: wallet/max-daily-buys
          - key: token-decimals
            path: wallet/token-decimals
          - key: allowed-markets.txt
            path: wallet/allowed-markets.txt
          - key: allowed_markets
            path: wallet/allowed_markets
          - key: ALLOWED_MARKETS
            path: wallet/ALLOWED_MARKETS
          - key: allowedMarkets
            path: wallet/allowedMarkets
          - key: allowed-market
            path: wallet/allowed-market
          - key: max-order.txt
            path: wallet/max-order.txt
          - key: max_order
            path: wallet/max_order
          - key: MAX_ORDER
            path: wallet/MAX_ORDER
          - key: maxOrder
            path: wallet/maxOrder
          - key: max-orders
            path: wallet/max-orders
          - key: max-daily-buys.txt
            path: wallet/max-daily-buys.txt
          - key: max_daily_buys
            path: wallet/max_daily_buys
          - key: MAX_DAILY_BUYS
            path: wallet/MAX_DAILY_BUYS
          - key: maxDailyBuys
            path: wallet/maxDailyBuys
          - key: max-daily-buy
            path: wallet/max-daily-buy
          - key: password
            path: wallet/password
          name: wallet
          optional: true
