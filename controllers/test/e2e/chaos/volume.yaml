# A volume that both nodes can mount.
apiVersion: v1
kind: PersistentVolume
metadata: {name: chaos-NAME}
spec:
  capacity: {storage: 64Mi}
  accessModes: [ReadWriteOncePod]
  persistentVolumeReclaimPolicy: Retain
  storageClassName: ""
  claimRef: {namespace: chaos, name: NAME-taud}
  hostPath: {path: VOLUME, type: Directory}
