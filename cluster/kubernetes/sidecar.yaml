# An application with its own verifier at http://127.0.0.1:8451 (docs/getting-started/containers.md). It needs Kubernetes 1.30 or later.
# Replace both images, and the application's port.
apiVersion: apps/v1
kind: Deployment
metadata: { name: app }
spec:
  replicas: 2
  selector: { matchLabels: { app: app } }
  template:
    metadata: { labels: { app: app } }
    spec:
      # The verifier starts before the application, and stops after it.
      initContainers:
      - name: verifier
        restartPolicy: Always
        image: registry.example/credence:0.9.0
        args: [serve, --listen-loopback=8451]
        env: [{ name: CREDENCE_JOIN, valueFrom: { secretKeyRef: { name: credence-join, key: token } } }]
        startupProbe: { exec: { command: [credence, member, ready] }, periodSeconds: 1, timeoutSeconds: 5, failureThreshold: 300 }
        readinessProbe: { exec: { command: [credence, member, ready] }, periodSeconds: 5, timeoutSeconds: 5 }
        resources: { requests: { cpu: 50m, memory: 64Mi } }
        securityContext: { runAsNonRoot: true, readOnlyRootFilesystem: true, allowPrivilegeEscalation: false, capabilities: { drop: [ALL] } }
        volumeMounts: [{ name: verifier, mountPath: /var/lib/credence }]
      containers:
      - name: app
        image: registry.example/app
        readinessProbe: { tcpSocket: { port: 8080 }, periodSeconds: 2 }
        # Keep serving until the Service has removed this pod.
        lifecycle: { preStop: { sleep: { seconds: 5 } } }
      volumes: [{ name: verifier, emptyDir: {} }]
---
apiVersion: v1
kind: Service
metadata: { name: app }
spec:
  selector: { app: app }
  ports: [{ port: 80, targetPort: 8080 }]
