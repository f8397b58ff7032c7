metadata:
  annotations:
    kubectl.kubernetes.io/default-container: taud
    taudaemon.io/ledger: live-ETH-USD
    taudaemon.io/strategy-digest: 250a09a0ebb06f3710f7515b76ae71260b4db9bceab6696e3da4d28b0dd78c67
    taudaemon.io/template-digest: 8a8c2bd856479ac0b82592d62fb232ddd5eb1ddce8becdb67041c2e5e593610a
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
    - name: TAUD_WHOLE_VENUE_SECRET
      value: /whole-venue-secret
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
    - mountPath: /whole-venue-secret
      name: whole-venue-secret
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
          - key: password
            path: wallet/password
          name: wallet
          optional: true
  - name: whole-venue-secret
    projected:
      defaultMode: 288
      sources:
      - secret:
          name: wallet
          optional: true
      - secret:
          items:
          - key: allowed-chain
            path: allowed-chain
          - key: allowed-hosts
            path: allowed-hosts
          - key: infura
            path: infura
          - key: key
            path: key
          name: wallet
