- apiVersion: apps/v1
  kind: StatefulSet
  metadata:
    labels:
      app.kubernetes.io/managed-by: taudaemon-operator
      app.kubernetes.io/name: taudaemon
      taudaemon.io/name: eth-usd
    name: eth-usd-strategy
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
        taudaemon.io/name: eth-usd_strategy
    serviceName: eth-usd-strategy
    template:
      metadata:
        annotations:
          kubectl.kubernetes.io/default-container: strategy
          taudaemon.io/template-digest: DIGEST
        labels:
          app.kubernetes.io/name: taudaemon-strategy
          taudaemon.io/name: eth-usd_strategy
          taudaemon.io/revision: REVISION
      spec:
        automountServiceAccountToken: false
        containers:
        - env:
          - name: HOST
            valueFrom:
              fieldRef:
                apiVersion: v1
                fieldPath: status.podIP
          - name: PORT
            value: "8082"
          image: model:1
          livenessProbe:
            initialDelaySeconds: 2147483647
            tcpSocket:
              port: 2
          name: strategy
          ports:
          - containerPort: 8082
            name: strategy
            protocol: TCP
          readinessProbe:
            failureThreshold: 2147483647
            tcpSocket:
              port: 8082
          resources:
            limits:
              memory: 512Mi
            requests:
              cpu: 20m
              memory: 128Mi
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          startupProbe:
            failureThreshold: 1800
            periodSeconds: 1
            tcpSocket:
              port: 8082
          volumeMounts:
          - mountPath: /tmp
            name: tmp
        enableServiceLinks: false
        nodeSelector:
          gpu: "yes"
        securityContext:
          fsGroup: 65532
          fsGroupChangePolicy: OnRootMismatch
          runAsGroup: 65532
          runAsNonRoot: true
          runAsUser: 65532
          seccompProfile:
            type: RuntimeDefault
        terminationGracePeriodSeconds: 5
        volumes:
        - emptyDir:
            medium: Memory
            sizeLimit: 64Mi
          name: tmp
    updateStrategy:
      type: OnDelete
- apiVersion: v1
  kind: Service
  metadata:
    labels:
      app.kubernetes.io/managed-by: taudaemon-operator
      app.kubernetes.io/name: taudaemon
      taudaemon.io/name: eth-usd
    name: eth-usd-strategy
    namespace: trading
    ownerReferences:
    - apiVersion: taudaemon.io/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: TauDaemon
      name: eth-usd
      uid: uid-1
  spec:
    ports:
    - name: strategy
      port: 8082
      protocol: TCP
    publishNotReadyAddresses: true
    selector:
      statefulset.kubernetes.io/pod-name: eth-usd-strategy-0
      taudaemon.io/name: eth-usd_strategy
      taudaemon.io/revision: REVISION
- apiVersion: networking.k8s.io/v1
  kind: NetworkPolicy
  metadata:
    labels:
      app.kubernetes.io/managed-by: taudaemon-operator
      app.kubernetes.io/name: taudaemon
      taudaemon.io/name: eth-usd
    name: eth-usd-strategy
    namespace: trading
    ownerReferences:
    - apiVersion: taudaemon.io/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: TauDaemon
      name: eth-usd
      uid: uid-1
  spec:
    ingress:
    - from:
      - podSelector:
          matchLabels:
            taudaemon.io/name: eth-usd
      ports:
      - port: 8082
        protocol: TCP
    podSelector:
      matchLabels:
        taudaemon.io/name: eth-usd_strategy
    policyTypes:
    - Ingress
    - Egress
