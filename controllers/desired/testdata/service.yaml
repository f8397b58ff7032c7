apiVersion: v1
kind: Service
metadata:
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
  clusterIP: None
  ports:
  - name: http
    port: 8080
    protocol: TCP
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: eth-usd-taud-0
    taudaemon.io/name: eth-usd
