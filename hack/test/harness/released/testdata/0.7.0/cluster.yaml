apiVersion: v1
items:
- apiVersion: taudaemon.io/v1alpha1
  kind: RiskPolicy
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"taudaemon.io/v1alpha1","kind":"RiskPolicy","metadata":{"annotations":{},"name":"default","namespace":"release-0-7-0"},"spec":{"allocations":[{"capital":"3000","market":"ETH/USD","name":"simulated-eth","secretRef":{"name":"simulated"}}],"budget":"5000","limits":{"stopLossBps":500}}}
    creationTimestamp: "2027-01-08T14:28:59Z"
    generation: 1
    name: default
    namespace: release-0-7-0
    resourceVersion: "349"
    uid: 6302d384-4ff8-4b09-8426-83d34c495b4a
  spec:
    allocations:
    - capital: "3000"
      market: ETH/USD
      name: simulated-eth
      secretRef:
        name: simulated
    budget: "5000"
    limits:
      stopLossBps: 500
  status:
    agents:
    - books:
        ledger: live-ETH-USD
        text: '{"ms":1799418566151,"market":"kraken https://exchange ETHUSD","secret":"simulated","position":{"qty":"2","cost":"201.6","entry":"100","entry_tick":1,"reserve":{"amount":"13.086065818","stop_bps":300,"emergency_bps":200}},"precision":{"step":"0.00000001"},"trade_pnl":"0","realized_pnl":"0","burned":"0","cash":"2798.4","capital":"3000","peak":"3000","day_start":{"day":20826,"equity":"3000","last":"3000"},"quarantine":{"on":false},"open":{"side":"sell","qty":"2","limit":"95.06","ref":"97","trigger":"97","best":"110","expires":1799418571143,"tag":"58a06aef","why":"StopLoss","seq":4,"id":"7a0dae575b204d82ceccdfb958a06aef","tick":1,"stop":{"state":"Working"}},"fallback":{"seq":5,"id":"7a0dae33eef9618648aad39258a06aef","qty":"2","limit":"98","ref":"100","best":"110"},"tick":1,"last_price":"100","specs":{"digest":"960fe3539f2a5dbb","kernel":"110111101000011111","words":[null,null,[0,0,0,0,0,0,0],[1,1,0,1],[0,0,0,0,0,0,0,0,0,0,0],[0,0,0,0,0,0,0,0,0,0],null,null,[1,0,1,1,1,0,1,0,0]]}}'
      exposure: "200"
      losses:
        left: "76.999"
        lostInDay: "0"
        lostInTotal: "0"
        maxLossPerDay: "90"
        maxTotalLoss: "450"
        reserved: "13.001"
      market: ETH/USD
      name: simulated-eth
      pnl: "-1.6"
      pnlToday: "-1.6"
      reportTime: "2027-01-08T14:29:26Z"
      state: Running
    allocated: "3000"
    conditions:
    - lastTransitionTime: "2027-01-08T14:29:27Z"
      message: the kill switch is set to Off; every agent that this policy covers
        has confirmed that it follows the policy
      observedGeneration: 1
      reason: Enforced
      status: "True"
      type: Enforced
    exposure: "200"
    losses:
      left: "76.999"
      lostInDay: "0"
      lostInTotal: "0"
      maxLossPerDay: "90"
      maxTotalLoss: "450"
      reserved: "13.001"
    observedGeneration: 1
    pnl: "-1.6"
    pnlToday: "-1.6"
- apiVersion: taudaemon.io/v1alpha1
  kind: TauDaemon
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: |
        {"apiVersion":"taudaemon.io/v1alpha1","kind":"TauDaemon","metadata":{"annotations":{},"name":"simulated-eth","namespace":"release-0-7-0"},"spec":{"economics":{"capital":"3000","feeBpsBuy":80,"feeBpsSell":80,"slippageBpsLimit":50,"tradeQuantity":"2"},"lease":{"duration":"20s"},"ledger":{"volume":{"size":"64Mi"}},"market":"ETH/USD","mode":"Live","oracle":{"maxAge":"10s","sources":[{"http":{"price":"$.price","time":"$.time","url":"https://exchange/coin/a"},"name":"a"},{"http":{"price":"$.price","time":"$.time","url":"https://exchange/coin/b"},"name":"b"},{"http":{"price":"$.price","time":"$.time","url":"https://exchange/coin/c"},"name":"c"}]},"risk":{"maxDrawdownBps":1500,"maxLossPerDay":"90","maxTotalLoss":"450","stopLossBps":300},"strategy":{"program":{"command":["python3","stubborn.py"],"configMapRef":{"name":"stubborn"},"image":"python:3.13-slim"}},"tick":{"deadline":"5s","interval":"1s"},"venue":{"kraken":{"secretRef":{"name":"simulated"},"url":"https://exchange"}}}}
    creationTimestamp: "2027-01-08T14:28:59Z"
    generation: 1
    name: simulated-eth
    namespace: release-0-7-0
    resourceVersion: "345"
    uid: 10e5fafe-1904-430b-821a-f9f291dc485f
  spec:
    economics:
      burnShareBps: 0
      capital: "3000"
      feeBpsBuy: 80
      feeBpsSell: 80
      gasUnitCost: "0"
      minProfit: "0"
      slippageBpsLimit: 50
      tradeQuantity: "2"
    engine:
      type: Embedded
    lease:
      duration: 20s
    ledger:
      volume:
        accessMode: ReadWriteOncePod
        onDelete: Retain
        size: 64Mi
    logLevel: info
    market: ETH/USD
    mode: Live
    onStop: Keep
    oracle:
      exchanges: []
      maxAge: 10s
      maxMoveBps: 0
      maxSkew: 0s
      sources:
      - http:
          price: $.price
          time: $.time
          url: https://exchange/coin/a
        name: a
      - http:
          price: $.price
          time: $.time
          url: https://exchange/coin/b
        name: b
      - http:
          price: $.price
          time: $.time
          url: https://exchange/coin/c
        name: c
      toleranceBps: 50
    quarantine:
      clearTicks: 10
      failHoldTicks: 2
      release: Auto
    risk:
      emergencySlippageBps: 200
      maxDrawdownBps: 1500
      maxLossPerDay: "90"
      maxTotalLoss: "450"
      stopCheckInterval: 10s
      stopLossBps: 300
    strategy:
      every: 1
      history: 0
      program:
        command:
        - python3
        - stubborn.py
        configMapRef:
          name: stubborn
        image: python:3.13-slim
      silentTicks: 0
    tick:
      deadline: 5s
      interval: 1s
    venue:
      kraken:
        secretRef:
          name: simulated
        url: https://exchange
  status:
    conditions:
    - lastTransitionTime: "2027-01-08T14:29:26Z"
      message: a position is held; buying resumes after the sale (PositionOpen)
      observedGeneration: 1
      reason: PositionOpen
      status: "False"
      type: CanBuy
    - lastTransitionTime: "2027-01-08T14:29:26Z"
      message: the daemon found no fault, and has fresh prices from a, b, c
      observedGeneration: 1
      reason: AsReported
      status: "True"
      type: Healthy
    - lastTransitionTime: "2027-01-08T14:29:26Z"
      message: the ledger has this agent's signature, and the records that the operator
        saw are unchanged
      observedGeneration: 1
      reason: Witnessed
      status: "True"
      type: LedgerConsistent
    - lastTransitionTime: "2027-01-08T14:29:26Z"
      message: the exchange has a stop-loss order to sell 2 ETH if the price falls
        to 97 USD
      observedGeneration: 1
      reason: Working
      status: "True"
      type: Protected
    - lastTransitionTime: "2027-01-08T14:29:26Z"
      message: the agent is running as its manifest specifies
      observedGeneration: 1
      reason: Ready
      status: "True"
      type: Ready
    - lastTransitionTime: "2027-01-08T14:29:26Z"
      message: the pod runs the latest manifest (generation 1)
      observedGeneration: 1
      reason: UpToDate
      status: "True"
      type: UpToDate
    daemon:
      epoch: 1
      image: localhost/taud:dev
      node: simulated
      pod: simulated-eth-taud-0
      reportTime: "2027-01-08T14:29:26Z"
    environment: Live
    exchangeStop:
      orderID: 7a0dae575b204d82ceccdfb958a06aef
      quantity: "2"
      state: Working
      trigger: "97"
    internal:
      apiKeyID: ec4bff2eda50c4029381a540f41888b4
      books:
        ledger: live-ETH-USD
        text: '{"ms":1799418566151,"market":"kraken https://exchange ETHUSD","secret":"simulated","position":{"qty":"2","cost":"201.6","entry":"100","entry_tick":1,"reserve":{"amount":"13.086065818","stop_bps":300,"emergency_bps":200}},"precision":{"step":"0.00000001"},"trade_pnl":"0","realized_pnl":"0","burned":"0","cash":"2798.4","capital":"3000","peak":"3000","day_start":{"day":20826,"equity":"3000","last":"3000"},"quarantine":{"on":false},"open":{"side":"sell","qty":"2","limit":"95.06","ref":"97","trigger":"97","best":"110","expires":1799418571143,"tag":"58a06aef","why":"StopLoss","seq":4,"id":"7a0dae575b204d82ceccdfb958a06aef","tick":1,"stop":{"state":"Working"}},"fallback":{"seq":5,"id":"7a0dae33eef9618648aad39258a06aef","qty":"2","limit":"98","ref":"100","best":"110"},"tick":1,"last_price":"100","specs":{"digest":"960fe3539f2a5dbb","kernel":"110111101000011111","words":[null,null,[0,0,0,0,0,0,0],[1,1,0,1],[0,0,0,0,0,0,0,0,0,0,0],[0,0,0,0,0,0,0,0,0,0],null,null,[1,0,1,1,1,0,1,0,0]]}}'
      recordedEvents:
        epoch: 1
        number: 1
    ledger:
      head: 6c0750668e68507d5129dea7fedf365d782b0d85cf008bc230607469c4eb3e8a
      key: taudaemon.io/ledger/eb8841fce019b6500e55c933972638ba4040039608ea89d31708d3e188aa24a0+9624ce59+AWkBAREoApRD1Vm1KGTGqkTgMuUvJkezaPk3jnmSMRLd
      origin: taudaemon.io/ledger/eb8841fce019b6500e55c933972638ba4040039608ea89d31708d3e188aa24a0
      root: ebae85cbd17e9043bd3575dcebc438348f965494631b30620c596041bfead300
      shortHead: 6c0750668e68
      signature: liTOWeGsP75FHX6k/Dkw9y9TYItj2YYYr+jMIsusFw/MzRx9cON4VOffU3nMrfbgxVvYr6vRDwFOV8Z8EdevTDvsAQ4=
      size: 6
    losses:
      left: "76.999"
      lostInDay: "0"
      lostInTotal: "0"
      maxLossPerDay: "90"
      maxTotalLoss: "450"
      reserved: "13.001"
    mode: Live
    observedGeneration: 1
    operator: taudaemon-system
    policy:
      generation: 1
      uid: 6302d384-4ff8-4b09-8426-83d34c495b4a
      verdict: Compliant
    position:
      burned: "0"
      cost: "201.6"
      entryTick: 1
      id: 58a06aef
      markTime: "2027-01-08T14:29:26Z"
      pnl: "-1.6"
      pnlToday: "-1.6"
      quantity: "2"
      realizedPnL: "0"
      stopConfirmTime: "2027-01-08T14:29:26Z"
      stopPrice: "97"
      value: "200"
    specs:
      bundled: true
      digest: 960fe3539f2a5dbb
      ruleFileCount: 0
    state: Running
- apiVersion: apps/v1
  kind: StatefulSet
  metadata:
    annotations:
      taudaemon.io/applied-digest: f0513c659a64c3805377a2569576aa9fb969d861f405ec48bf8d47210910292d
      taudaemon.io/approved-strategy: '{"spec":{"volumes":[{"name":"program","configMap":{"name":"simulated-eth-strategy-a2cd96f85e","defaultMode":365}},{"name":"tmp","emptyDir":{"medium":"Memory","sizeLimit":"64Mi"}}],"containers":[{"name":"strategy","image":"python:3.13-slim","command":["python3","stubborn.py"],"workingDir":"/strategy","ports":[{"name":"strategy","containerPort":8082,"protocol":"TCP"}],"env":[{"name":"HOST","valueFrom":{"fieldRef":{"apiVersion":"v1","fieldPath":"status.podIP"}}},{"name":"PORT","value":"8082"}],"resources":{"limits":{"memory":"512Mi"},"requests":{"cpu":"20m","memory":"128Mi"}},"volumeMounts":[{"name":"tmp","mountPath":"/tmp"},{"name":"program","readOnly":true,"mountPath":"/strategy"}],"livenessProbe":{"tcpSocket":{"port":2},"initialDelaySeconds":2147483647},"readinessProbe":{"tcpSocket":{"port":8082},"failureThreshold":2147483647},"startupProbe":{"tcpSocket":{"port":8082},"periodSeconds":1,"failureThreshold":1800},"securityContext":{"capabilities":{"drop":["ALL"]},"readOnlyRootFilesystem":true,"allowPrivilegeEscalation":false}}],"terminationGracePeriodSeconds":5,"automountServiceAccountToken":false,"securityContext":{"runAsUser":65532,"runAsGroup":65532,"runAsNonRoot":true,"fsGroup":65532,"fsGroupChangePolicy":"OnRootMismatch","seccompProfile":{"type":"RuntimeDefault"}},"enableServiceLinks":false}}'
      taudaemon.io/approved-template: '{"metadata":{"labels":{"app.kubernetes.io/managed-by":"taudaemon-operator","app.kubernetes.io/name":"taudaemon","taudaemon.io/name":"simulated-eth"},"annotations":{"kubectl.kubernetes.io/default-container":"taud","taudaemon.io/ledger":"live-ETH-USD","taudaemon.io/strategy-digest":"b49a9484ccb472664d6380a9cdbb879a512a366cada30d3ca635656d855092a3","taudaemon.io/strategy-files":"simulated-eth-strategy-a2cd96f85e","taudaemon.io/template-digest":"3d47b9f67ed19f105dfbe389e9d720be22c365ee6393574cbe4b3cb667db457e"}},"spec":{"volumes":[{"name":"config","configMap":{"name":"simulated-eth-taud-fe52c41f83","defaultMode":292}},{"name":"data","persistentVolumeClaim":{"claimName":"simulated-eth-taud"}},{"name":"token","projected":{"sources":[{"serviceAccountToken":{"expirationSeconds":3600,"path":"token"}},{"configMap":{"name":"kube-root-ca.crt","items":[{"key":"ca.crt","path":"ca.crt"}]}},{"downwardAPI":{"items":[{"path":"namespace","fieldRef":{"apiVersion":"v1","fieldPath":"metadata.namespace"}}]}}],"defaultMode":288}},{"name":"secrets","projected":{"sources":[{"secret":{"name":"simulated","items":[{"key":"allowed-hosts","path":"simulated/allowed-hosts"},{"key":"api-key","path":"simulated/api-key"},{"key":"private-key","path":"simulated/private-key"}],"optional":false}},{"secret":{"name":"simulated","items":[{"key":"allowed-chain","path":"simulated/allowed-chain"},{"key":"allowed-router","path":"simulated/allowed-router"},{"key":"allowed-burn-address","path":"simulated/allowed-burn-address"},{"key":"allowed-markets","path":"simulated/allowed-markets"},{"key":"max-order","path":"simulated/max-order"},{"key":"max-daily-buys","path":"simulated/max-daily-buys"},{"key":"token-decimals","path":"simulated/token-decimals"}],"optional":true}}],"defaultMode":288}},{"name":"certificates","projected":{"sources":[{"configMap":{"name":"simulated-eth-taud-fe52c41f83","items":[{"key":"operator-ca.pem","path":"operator-ca.pem"}]}}],"defaultMode":292}}],"containers":[{"name":"taud","image":"localhost/taud:dev","command":["/taud"],"args":["run"],"ports":[{"name":"http","containerPort":8080,"protocol":"TCP"}],"env":[{"name":"POD_UID","valueFrom":{"fieldRef":{"apiVersion":"v1","fieldPath":"metadata.uid"}}},{"name":"POD_NAME","valueFrom":{"fieldRef":{"apiVersion":"v1","fieldPath":"metadata.name"}}},{"name":"POD_NAMESPACE","valueFrom":{"fieldRef":{"apiVersion":"v1","fieldPath":"metadata.namespace"}}},{"name":"NODE_NAME","valueFrom":{"fieldRef":{"apiVersion":"v1","fieldPath":"spec.nodeName"}}},{"name":"LEASE_NAME","value":"simulated-eth-taud"},{"name":"GOMEMLIMIT","value":"64MiB"},{"name":"TAUD_CA_DIR","value":"/etc/taud-ca"},{"name":"TAUD_CONFIG","value":"/etc/taud/agent.yaml"},{"name":"TAUD_ADMITTED","value":"true"},{"name":"TAUD_SPECS_DIR","value":"/etc/taud"},{"name":"TAUD_KERNEL","value":"/etc/taud/v35_long_hold.tau"},{"name":"TAUD_DATA_DIR","value":"/var/lib/taud"},{"name":"TAUD_LEDGER_DIR","value":"/var/lib/taud/ledger/live-ETH-USD"},{"name":"TAUD_SECRETS_DIR","value":"/secrets"},{"name":"TAUD_TOKEN_DIR","value":"/var/run/secrets/kubernetes.io/serviceaccount"},{"name":"TAUD_LISTEN","value":":8080"},{"name":"TAUD_STRATEGY_ADDRESS","value":"simulated-eth-strategy.release-0-7-0.svc:8082"},{"name":"TAUD_PROVEN","value":"6cfbea73ae86fee0b24afd514c90dfe7f9de65ec80392e3bbf5f7aab59ca5f21"}],"resources":{"limits":{"memory":"128Mi"},"requests":{"cpu":"20m","memory":"64Mi"}},"volumeMounts":[{"name":"config","readOnly":true,"mountPath":"/etc/taud"},{"name":"data","mountPath":"/var/lib/taud"},{"name":"token","readOnly":true,"mountPath":"/var/run/secrets/kubernetes.io/serviceaccount"},{"name":"secrets","readOnly":true,"mountPath":"/secrets"},{"name":"certificates","readOnly":true,"mountPath":"/etc/taud-ca"}],"livenessProbe":{"httpGet":{"path":"/livez","port":"http","scheme":"HTTP"},"timeoutSeconds":2,"periodSeconds":10,"failureThreshold":6},"readinessProbe":{"httpGet":{"path":"/readyz","port":"http","scheme":"HTTP"},"timeoutSeconds":2,"periodSeconds":2,"failureThreshold":2},"startupProbe":{"httpGet":{"path":"/livez","port":"http","scheme":"HTTP"},"timeoutSeconds":2,"periodSeconds":1,"failureThreshold":120},"securityContext":{"capabilities":{"drop":["ALL"]},"readOnlyRootFilesystem":true,"allowPrivilegeEscalation":false}}],"terminationGracePeriodSeconds":50,"serviceAccountName":"simulated-eth-taud","automountServiceAccountToken":false,"securityContext":{"runAsUser":65532,"runAsGroup":65532,"runAsNonRoot":true,"fsGroup":65532,"fsGroupChangePolicy":"OnRootMismatch","seccompProfile":{"type":"RuntimeDefault"}},"enableServiceLinks":false,"topologySpreadConstraints":[{"maxSkew":1,"topologyKey":"kubernetes.io/hostname","whenUnsatisfiable":"ScheduleAnyway","labelSelector":{"matchLabels":{"app.kubernetes.io/name":"taudaemon"}}}]}}'
      taudaemon.io/inputs: b60ec5fc0e876af c256d66675da055d aaf4d71f17aa09f9 4915ba507b92bb7b
        2b9a13427732fe77 9b3fbb7694ced9f deb46f33d709fce9 af63bd4c8601b7df fa4f6815c1f3cdb
        c735a31983dc6cdf 70ea697a81ee94c6
    creationTimestamp: "2027-01-08T14:28:59Z"
    generation: 1
    labels:
      app.kubernetes.io/managed-by: taudaemon-operator
      app.kubernetes.io/name: taudaemon
      taudaemon.io/name: simulated-eth
    name: simulated-eth-taud
    namespace: release-0-7-0
    ownerReferences:
    - apiVersion: taudaemon.io/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: TauDaemon
      name: simulated-eth
      uid: 10e5fafe-1904-430b-821a-f9f291dc485f
    resourceVersion: "340"
    uid: 6fc21ad7-45ae-43f1-9e25-90c5996a288b
  spec:
    persistentVolumeClaimRetentionPolicy:
      whenDeleted: Retain
      whenScaled: Retain
    podManagementPolicy: Parallel
    replicas: 1
    revisionHistoryLimit: 2
    selector:
      matchLabels:
        taudaemon.io/name: simulated-eth
    serviceName: simulated-eth-taud
    template:
      metadata:
        annotations:
          kubectl.kubernetes.io/default-container: taud
          taudaemon.io/ledger: live-ETH-USD
          taudaemon.io/strategy-digest: b49a9484ccb472664d6380a9cdbb879a512a366cada30d3ca635656d855092a3
          taudaemon.io/strategy-files: simulated-eth-strategy-a2cd96f85e
          taudaemon.io/template-digest: 3d47b9f67ed19f105dfbe389e9d720be22c365ee6393574cbe4b3cb667db457e
        labels:
          app.kubernetes.io/managed-by: taudaemon-operator
          app.kubernetes.io/name: taudaemon
          taudaemon.io/name: simulated-eth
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
            value: simulated-eth-taud
          - name: GOMEMLIMIT
            value: 64MiB
          - name: TAUD_CA_DIR
            value: /etc/taud-ca
          - name: TAUD_CONFIG
            value: /etc/taud/agent.yaml
          - name: TAUD_ADMITTED
            value: "true"
          - name: TAUD_SPECS_DIR
            value: /etc/taud
          - name: TAUD_KERNEL
            value: /etc/taud/v35_long_hold.tau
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
            value: simulated-eth-strategy.release-0-7-0.svc:8082
          - name: TAUD_PROVEN
            value: 6cfbea73ae86fee0b24afd514c90dfe7f9de65ec80392e3bbf5f7aab59ca5f21
          image: localhost/taud:dev
          imagePullPolicy: IfNotPresent
          livenessProbe:
            failureThreshold: 6
            httpGet:
              path: /livez
              port: http
              scheme: HTTP
            periodSeconds: 10
            successThreshold: 1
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
            successThreshold: 1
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
            successThreshold: 1
            timeoutSeconds: 2
          terminationMessagePath: /dev/termination-log
          terminationMessagePolicy: File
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
          - mountPath: /etc/taud-ca
            name: certificates
            readOnly: true
        dnsPolicy: ClusterFirst
        enableServiceLinks: false
        restartPolicy: Always
        schedulerName: default-scheduler
        securityContext:
          fsGroup: 65532
          fsGroupChangePolicy: OnRootMismatch
          runAsGroup: 65532
          runAsNonRoot: true
          runAsUser: 65532
          seccompProfile:
            type: RuntimeDefault
        serviceAccount: simulated-eth-taud
        serviceAccountName: simulated-eth-taud
        terminationGracePeriodSeconds: 50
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
            name: simulated-eth-taud-fe52c41f83
          name: config
        - name: data
          persistentVolumeClaim:
            claimName: simulated-eth-taud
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
                  path: simulated/allowed-hosts
                - key: api-key
                  path: simulated/api-key
                - key: private-key
                  path: simulated/private-key
                name: simulated
                optional: false
            - secret:
                items:
                - key: allowed-chain
                  path: simulated/allowed-chain
                - key: allowed-router
                  path: simulated/allowed-router
                - key: allowed-burn-address
                  path: simulated/allowed-burn-address
                - key: allowed-markets
                  path: simulated/allowed-markets
                - key: max-order
                  path: simulated/max-order
                - key: max-daily-buys
                  path: simulated/max-daily-buys
                - key: token-decimals
                  path: simulated/token-decimals
                name: simulated
                optional: true
        - name: certificates
          projected:
            defaultMode: 292
            sources:
            - configMap:
                items:
                - key: operator-ca.pem
                  path: operator-ca.pem
                name: simulated-eth-taud-fe52c41f83
    updateStrategy:
      type: OnDelete
  status:
    availableReplicas: 1
    observedGeneration: 1
    readyReplicas: 1
    replicas: 1
- apiVersion: v1
  kind: PersistentVolumeClaim
  metadata:
    annotations:
      taudaemon.io/applied-digest: 867c128c37c649059759bba80c74cb59eed14362a7661b9785e7dc6c1e169913
      taudaemon.io/held-live-ledger: "true"
      taudaemon.io/ledger-anchors: '{"live-ETH-USD":{"origin":"taudaemon.io/ledger/eb8841fce019b6500e55c933972638ba4040039608ea89d31708d3e188aa24a0","size":6,"head":"6c0750668e68507d5129dea7fedf365d782b0d85cf008bc230607469c4eb3e8a","root":"ebae85cbd17e9043bd3575dcebc438348f965494631b30620c596041bfead300","key":"taudaemon.io/ledger/eb8841fce019b6500e55c933972638ba4040039608ea89d31708d3e188aa24a0+9624ce59+AWkBAREoApRD1Vm1KGTGqkTgMuUvJkezaPk3jnmSMRLd","signature":"liTOWeGsP75FHX6k/Dkw9y9TYItj2YYYr+jMIsusFw/MzRx9cON4VOffU3nMrfbgxVvYr6vRDwFOV8Z8EdevTDvsAQ4=","time":"2027-01-08T14:29:26Z"}}'
    creationTimestamp: "2027-01-08T14:28:59Z"
    finalizers:
    - kubernetes.io/pvc-protection
    labels:
      app.kubernetes.io/managed-by: taudaemon-operator
      app.kubernetes.io/name: taudaemon
      taudaemon.io/name: simulated-eth
    name: simulated-eth-taud
    namespace: release-0-7-0
    resourceVersion: "343"
    uid: 2ab93b4b-34c2-4297-8fa8-ed92b52572b6
  spec:
    accessModes:
    - ReadWriteOncePod
    resources:
      requests:
        storage: 64Mi
    volumeMode: Filesystem
  status:
    accessModes:
    - ReadWriteOncePod
    capacity:
      storage: 64Mi
    phase: Bound
- apiVersion: v1
  kind: Pod
  metadata:
    annotations:
      kubectl.kubernetes.io/default-container: taud
      taudaemon.io/ledger: live-ETH-USD
      taudaemon.io/strategy-digest: b49a9484ccb472664d6380a9cdbb879a512a366cada30d3ca635656d855092a3
      taudaemon.io/strategy-files: simulated-eth-strategy-a2cd96f85e
      taudaemon.io/template-digest: 3d47b9f67ed19f105dfbe389e9d720be22c365ee6393574cbe4b3cb667db457e
    creationTimestamp: "2027-01-08T14:28:59Z"
    generation: 1
    labels:
      app.kubernetes.io/managed-by: taudaemon-operator
      app.kubernetes.io/name: taudaemon
      statefulset.kubernetes.io/pod-name: simulated-eth-taud-0
      taudaemon.io/name: simulated-eth
    name: simulated-eth-taud-0
    namespace: release-0-7-0
    ownerReferences:
    - apiVersion: apps/v1
      blockOwnerDeletion: true
      controller: true
      kind: StatefulSet
      name: simulated-eth-taud
      uid: 6fc21ad7-45ae-43f1-9e25-90c5996a288b
    resourceVersion: "338"
    uid: 0400145e-ca6c-4e1c-9847-4a5d7d1dd018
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
        value: simulated-eth-taud
      - name: GOMEMLIMIT
        value: 64MiB
      - name: TAUD_CA_DIR
        value: /etc/taud-ca
      - name: TAUD_CONFIG
        value: /etc/taud/agent.yaml
      - name: TAUD_ADMITTED
        value: "true"
      - name: TAUD_SPECS_DIR
        value: /etc/taud
      - name: TAUD_KERNEL
        value: /etc/taud/v35_long_hold.tau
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
        value: simulated-eth-strategy.release-0-7-0.svc:8082
      - name: TAUD_PROVEN
        value: 6cfbea73ae86fee0b24afd514c90dfe7f9de65ec80392e3bbf5f7aab59ca5f21
      image: localhost/taud:dev
      imagePullPolicy: IfNotPresent
      livenessProbe:
        failureThreshold: 6
        httpGet:
          path: /livez
          port: http
          scheme: HTTP
        periodSeconds: 10
        successThreshold: 1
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
        successThreshold: 1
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
        successThreshold: 1
        timeoutSeconds: 2
      terminationMessagePath: /dev/termination-log
      terminationMessagePolicy: File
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
      - mountPath: /etc/taud-ca
        name: certificates
        readOnly: true
    dnsPolicy: ClusterFirst
    enableServiceLinks: false
    nodeName: simulated
    preemptionPolicy: PreemptLowerPriority
    priority: 0
    restartPolicy: Always
    schedulerName: default-scheduler
    securityContext:
      fsGroup: 65532
      fsGroupChangePolicy: OnRootMismatch
      runAsGroup: 65532
      runAsNonRoot: true
      runAsUser: 65532
      seccompProfile:
        type: RuntimeDefault
    serviceAccount: simulated-eth-taud
    serviceAccountName: simulated-eth-taud
    terminationGracePeriodSeconds: 50
    tolerations:
    - effect: NoExecute
      key: node.kubernetes.io/not-ready
      operator: Exists
      tolerationSeconds: 300
    - effect: NoExecute
      key: node.kubernetes.io/unreachable
      operator: Exists
      tolerationSeconds: 300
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
        name: simulated-eth-taud-fe52c41f83
      name: config
    - name: data
      persistentVolumeClaim:
        claimName: simulated-eth-taud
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
              path: simulated/allowed-hosts
            - key: api-key
              path: simulated/api-key
            - key: private-key
              path: simulated/private-key
            name: simulated
            optional: false
        - secret:
            items:
            - key: allowed-chain
              path: simulated/allowed-chain
            - key: allowed-router
              path: simulated/allowed-router
            - key: allowed-burn-address
              path: simulated/allowed-burn-address
            - key: allowed-markets
              path: simulated/allowed-markets
            - key: max-order
              path: simulated/max-order
            - key: max-daily-buys
              path: simulated/max-daily-buys
            - key: token-decimals
              path: simulated/token-decimals
            name: simulated
            optional: true
    - name: certificates
      projected:
        defaultMode: 292
        sources:
        - configMap:
            items:
            - key: operator-ca.pem
              path: operator-ca.pem
            name: simulated-eth-taud-fe52c41f83
  status:
    conditions:
    - lastProbeTime: null
      lastTransitionTime: "2027-01-08T14:29:00Z"
      status: "True"
      type: PodScheduled
    - lastProbeTime: null
      lastTransitionTime: "2027-01-08T14:29:26Z"
      status: "True"
      type: Ready
    containerStatuses:
    - image: localhost/taud:dev
      imageID: ""
      lastState: {}
      name: taud
      ready: true
      restartCount: 0
      state:
        running:
          startedAt: "2027-01-08T14:29:00Z"
    hostIP: 127.0.0.1
    phase: Running
    podIP: 127.119.64.170
    podIPs:
    - ip: 127.119.64.170
    qosClass: Burstable
    startTime: "2027-01-08T14:28:59Z"
- apiVersion: coordination.k8s.io/v1
  kind: Lease
  metadata:
    annotations:
      taudaemon.io/applied-digest: 90b9d346f44921edf4a183efed7bef7f41361ac627c9952f3b6a0949ffa9bd87
      taudaemon.io/commands: '{"clearedLease":"fad309ca-8b94-40e2-b311-952b6feafabb/sha256:3abac2e9cf40ca590ea16e60470a2eb5c0a730e6ebf3c082d1b1cbd9c4776e5e"}'
      taudaemon.io/epoch: "1"
      taudaemon.io/key-digest: sha256:3abac2e9cf40ca590ea16e60470a2eb5c0a730e6ebf3c082d1b1cbd9c4776e5e
      taudaemon.io/report: '{"version":1,"podUID":"0400145e-ca6c-4e1c-9847-4a5d7d1dd018","bootID":"51b0ae03984db901","epoch":1,"ms":1799418566151,"phase":"Running","configDigest":"sha256:9e32ce89acf8e8d047a07172e548a957f777d72c417976022e05f508624d6bfa","specs":{"digest":"960fe3539f2a5dbb","bundled":true,"ruleFileCount":0},"engine":"the
        embedded engine runs all nine specs","tick":1,"healthy":true,"oracleFresh":true,"quarantine":{"active":false},"position":{"quantity":"2","cost":"201.6","entryTick":1,"id":"58a06aef","realizedPnL":"0","value":"200","markTime":"2027-01-08T14:29:26Z","stopConfirmTime":"2027-01-08T14:29:26Z","stopPrice":"97","pnl":"-1.6","pnlToday":"-1.6","burned":"0"},"mark":{"price":"100"},"exchangeStop":{"state":"Working","trigger":"97","quantity":"2","orderID":"7a0dae575b204d82ceccdfb958a06aef"},"capital":"3000","losses":{"maxLossPerDay":"90","maxTotalLoss":"450","lostInDay":"0","lostInTotal":"0","reserved":"13.00096","left":"76.99904"},"ledger":{"origin":"taudaemon.io/ledger/eb8841fce019b6500e55c933972638ba4040039608ea89d31708d3e188aa24a0","size":6,"head":"6c0750668e68507d5129dea7fedf365d782b0d85cf008bc230607469c4eb3e8a","shortHead":"6c0750668e68","root":"ebae85cbd17e9043bd3575dcebc438348f965494631b30620c596041bfead300","key":"taudaemon.io/ledger/eb8841fce019b6500e55c933972638ba4040039608ea89d31708d3e188aa24a0+9624ce59+AWkBAREoApRD1Vm1KGTGqkTgMuUvJkezaPk3jnmSMRLd","signature":"liTOWeGsP75FHX6k/Dkw9y9TYItj2YYYr+jMIsusFw/MzRx9cON4VOffU3nMrfbgxVvYr6vRDwFOV8Z8EdevTDvsAQ4="},"books":"{\"ms\":1799418566151,\"market\":\"kraken
        https://exchange ETHUSD\",\"secret\":\"simulated\",\"position\":{\"qty\":\"2\",\"cost\":\"201.6\",\"entry\":\"100\",\"entry_tick\":1,\"reserve\":{\"amount\":\"13.086065818\",\"stop_bps\":300,\"emergency_bps\":200}},\"precision\":{\"step\":\"0.00000001\"},\"trade_pnl\":\"0\",\"realized_pnl\":\"0\",\"burned\":\"0\",\"cash\":\"2798.4\",\"capital\":\"3000\",\"peak\":\"3000\",\"day_start\":{\"day\":20826,\"equity\":\"3000\",\"last\":\"3000\"},\"quarantine\":{\"on\":false},\"open\":{\"side\":\"sell\",\"qty\":\"2\",\"limit\":\"95.06\",\"ref\":\"97\",\"trigger\":\"97\",\"best\":\"110\",\"expires\":1799418571143,\"tag\":\"58a06aef\",\"why\":\"StopLoss\",\"seq\":4,\"id\":\"7a0dae575b204d82ceccdfb958a06aef\",\"tick\":1,\"stop\":{\"state\":\"Working\"}},\"fallback\":{\"seq\":5,\"id\":\"7a0dae33eef9618648aad39258a06aef\",\"qty\":\"2\",\"limit\":\"98\",\"ref\":\"100\",\"best\":\"110\"},\"tick\":1,\"last_price\":\"100\",\"specs\":{\"digest\":\"960fe3539f2a5dbb\",\"kernel\":\"110111101000011111\",\"words\":[null,null,[0,0,0,0,0,0,0],[1,1,0,1],[0,0,0,0,0,0,0,0,0,0,0],[0,0,0,0,0,0,0,0,0,0],null,null,[1,0,1,1,1,0,1,0,0]]}}","decision":"tick
        1: The strategy wanted to buy. Ordered a buy of 2 ETH at up to 100.50 USD.
        After tick 1: Ordered an exchange stop for 2 ETH at 97 USD.","blocks":[{"code":"PositionOpen","kind":"Trade","message":"a
        position is held","remedy":"buying resumes after the sale"}],"sources":{"fresh":"a,
        b, c"},"probing":true,"preflight":"Passed","preflightFindings":"every check
        passed","policy":{"uid":"6302d384-4ff8-4b09-8426-83d34c495b4a","generation":1,"verdict":"Compliant"}}'
      taudaemon.io/trades: '[{"epoch":1,"number":1,"ms":1799418566151,"reason":"Bought","message":"Bought
        2 ETH at 100 USD for 200 USD."}]'
    creationTimestamp: "2027-01-08T14:28:59Z"
    labels:
      app.kubernetes.io/managed-by: taudaemon-operator
      app.kubernetes.io/name: taudaemon
      taudaemon.io/account: 2934c16b71e9617efed32d0b32552479
      taudaemon.io/name: simulated-eth
    name: simulated-eth-taud
    namespace: release-0-7-0
    ownerReferences:
    - apiVersion: taudaemon.io/v1alpha1
      blockOwnerDeletion: true
      controller: true
      kind: TauDaemon
      name: simulated-eth
      uid: 10e5fafe-1904-430b-821a-f9f291dc485f
    resourceVersion: "342"
    uid: fad309ca-8b94-40e2-b311-952b6feafabb
  spec:
    acquireTime: "2027-01-08T14:29:25.913843Z"
    holderIdentity: 0400145e-ca6c-4e1c-9847-4a5d7d1dd018/51b0ae03984db901
    leaseDurationSeconds: 20
    leaseTransitions: 1
    renewTime: "2027-01-08T14:29:26.913971Z"
kind: List
metadata:
  resourceVersion: ""
