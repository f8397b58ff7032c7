apiVersion: apps/v1
kind: StatefulSet
metadata:
  annotations:
    taudaemon.io/approved-template: '{"metadata":{"labels":{"app.kubernetes.io/managed-by":"taudaemon-operator","app.kubernetes.io/name":"taudaemon","taudaemon.io/name":"eth-usd"},"annotations":{"kubectl.kubernetes.io/default-container":"taud","taudaemon.io/ledger":"paper","taudaemon.io/template-digest":"2282609a3ee32313f2676a06b7bbe7518fede02f2b7d90df6b9858dd9be6b8e4"}},"spec":{"volumes":[{"name":"config","configMap":{"name":"eth-usd-taud-ce94cd9366","defaultMode":292}},{"name":"data","persistentVolumeClaim":{"claimName":"eth-usd-taud"}},{"name":"token","projected":{"sources":[{"serviceAccountToken":{"expirationSeconds":3600,"path":"token"}},{"configMap":{"name":"kube-root-ca.crt","items":[{"key":"ca.crt","path":"ca.crt"}]}},{"downwardAPI":{"items":[{"path":"namespace","fieldRef":{"apiVersion":"v1","fieldPath":"metadata.namespace"}}]}}],"defaultMode":288}},{"name":"secrets","projected":{"sources":[{"secret":{"name":"feed","items":[{"key":"allowed-hosts","path":"feed/allowed-hosts"},{"key":"token","path":"feed/token"}],"optional":false}},{"secret":{"name":"feed","items":[{"key":"allowed-chain","path":"feed/allowed-chain"},{"key":"allowed-router","path":"feed/allowed-router"},{"key":"allowed-burn-address","path":"feed/allowed-burn-address"},{"key":"allowed-markets","path":"feed/allowed-markets"},{"key":"max-order","path":"feed/max-order"},{"key":"max-daily-buys","path":"feed/max-daily-buys"},{"key":"token-decimals","path":"feed/token-decimals"}],"optional":true}},{"secret":{"name":"pyth","items":[{"key":"allowed-hosts","path":"pyth/allowed-hosts"},{"key":"token","path":"pyth/token"}],"optional":false}},{"secret":{"name":"pyth","items":[{"key":"allowed-chain","path":"pyth/allowed-chain"},{"key":"allowed-router","path":"pyth/allowed-router"},{"key":"allowed-burn-address","path":"pyth/allowed-burn-address"},{"key":"allowed-markets","path":"pyth/allowed-markets"},{"key":"max-order","path":"pyth/max-order"},{"key":"max-daily-buys","path":"pyth/max-daily-buys"},{"key":"token-decimals","path":"pyth/token-decimals"}],"optional":true}}],"defaultMode":288}}],"containers":[{"name":"taud","image":"registry.test/taud:1","command":["/taud"],"args":["run"],"ports":[{"name":"http","containerPort":8080,"protocol":"TCP"}],"env":[{"name":"POD_UID","valueFrom":{"fieldRef":{"apiVersion":"v1","fieldPath":"metadata.uid"}}},{"name":"POD_NAME","valueFrom":{"fieldRef":{"apiVersion":"v1","fieldPath":"metadata.name"}}},{"name":"POD_NAMESPACE","valueFrom":{"fieldRef":{"apiVersion":"v1","fieldPath":"metadata.namespace"}}},{"name":"NODE_NAME","valueFrom":{"fieldRef":{"apiVersion":"v1","fieldPath":"spec.nodeName"}}},{"name":"LEASE_NAME","value":"eth-usd-taud"},{"name":"GOMEMLIMIT","value":"64MiB"},{"name":"TAUD_CONFIG","value":"/etc/taud/agent.yaml"},{"name":"TAUD_ADMITTED","value":"true"},{"name":"TAUD_SPECS_DIR","value":"/etc/taud"},{"name":"TAUD_KERNEL","value":"/etc/taud/v35_integrated.tau"},{"name":"TAUD_DATA_DIR","value":"/var/lib/taud"},{"name":"TAUD_LEDGER_DIR","value":"/var/lib/taud/ledger/paper"},{"name":"TAUD_SECRETS_DIR","value":"/secrets"},{"name":"TAUD_TOKEN_DIR","value":"/var/run/secrets/kubernetes.io/serviceaccount"},{"name":"TAUD_LISTEN","value":":8080"}],"resources":{"limits":{"memory":"128Mi"},"requests":{"cpu":"20m","memory":"64Mi"}},"volumeMounts":[{"name":"config","readOnly":true,"mountPath":"/etc/taud"},{"name":"data","mountPath":"/var/lib/taud"},{"name":"token","readOnly":true,"mountPath":"/var/run/secrets/kubernetes.io/serviceaccount"},{"name":"secrets","readOnly":true,"mountPath":"/secrets"}],"livenessProbe":{"httpGet":{"path":"/livez","port":"http","scheme":"HTTP"},"timeoutSeconds":2,"periodSeconds":10,"failureThreshold":6},"readinessProbe":{"httpGet":{"path":"/readyz","port":"http","scheme":"HTTP"},"timeoutSeconds":2,"periodSeconds":2,"failureThreshold":2},"startupProbe":{"httpGet":{"path":"/livez","port":"http","scheme":"HTTP"},"timeoutSeconds":2,"periodSeconds":1,"failureThreshold":120},"securityContext":{"capabilities":{"drop":["ALL"]},"readOnlyRootFilesystem":true,"allowPrivilegeEscalation":false}}],"terminationGracePeriodSeconds":60,"nodeSelector":{"disk":"nvme"},"serviceAccountName":"eth-usd-taud","automountServiceAccountToken":false,"securityContext":{"runAsUser":65532,"runAsGroup":65532,"runAsNonRoot":true,"fsGroup":65532,"fsGroupChangePolicy":"OnRootMismatch","seccompProfile":{"type":"RuntimeDefault"}},"tolerations":[{"key":"spot","operator":"Exists","tolerationSeconds":5}],"enableServiceLinks":false,"topologySpreadConstraints":[{"maxSkew":1,"topologyKey":"kubernetes.io/hostname","whenUnsatisfiable":"ScheduleAnyway","labelSelector":{"matchLabels":{"app.kubernetes.io/name":"taudaemon"}}}]}}'
  labels:
    app.kubernetes.io/managed-by: taudaemon-operator
    app.kubernetes.io/name: taudaemon
    taudaemon.io/name: eth-usd
  name: eth-usd-taud
  namespace: trading
  ownerReferences:
  - apiVersion: taudaemon.io/v1alpha1
    blockOwnerDeletion: true
    controller: true
    kind: TauDaemon
    name: eth-usd
    uid: uid-1
spec:
  podManagementPolicy: Parallel
  replicas: 1
  revisionHistoryLimit: 2
  selector:
    matchLabels:
      taudaemon.io/name: eth-usd
  serviceName: eth-usd-taud
  template:
    metadata:
      annotations:
        kubectl.kubernetes.io/default-container: taud
        taudaemon.io/ledger: paper
        taudaemon.io/template-digest: 2282609a3ee32313f2676a06b7bbe7518fede02f2b7d90df6b9858dd9be6b8e4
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
      nodeSelector:
        disk: nvme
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
      tolerations:
      - key: spot
        operator: Exists
        tolerationSeconds: 5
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
          name: eth-usd-taud-ce94cd9366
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
  updateStrategy:
    type: OnDelete
