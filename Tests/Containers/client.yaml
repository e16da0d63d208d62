apiVersion: v1
kind: Pod
metadata: { name: client }
spec:
  nodeName: node1
  terminationGracePeriodSeconds: 0
  containers: [{ name: client, image: "tools:1", resources: { requests: { cpu: 100m } }, volumeMounts: [{ name: client, mountPath: /client }] }]
  volumes: [{ name: client, secret: { secretName: client } }]
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: { name: backups }
spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Gi } } }
