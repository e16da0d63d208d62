# ingress-nginx verifies each request to an application with a Credence member (docs/guides/proxies.md).
# ingress-nginx was retired in March 2026, and gets no security fixes. For a new installation, use traefik.yaml.
#
# Replace the host, the application's service and port, and the required scope and audience.
# If Credence runs in another namespace, replace `default` in auth-url.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: orders
  annotations:
    nginx.ingress.kubernetes.io/auth-url: "https://credence.default.svc/auth/verify?scope=orders:read&audience=api.example"
    nginx.ingress.kubernetes.io/auth-method: GET
    # These replace any headers of the same name from the client.
    nginx.ingress.kubernetes.io/auth-response-headers: X-Auth-Subject,X-Auth-Scopes,X-Auth-Method,X-Auth-Token-Id,X-Auth-Projects,X-Auth-Claims,X-Auth-Name,X-Auth-Restricted,X-Auth-Authority,X-Auth-Uri,X-Auth-Dns,X-Auth-Email
spec:
  ingressClassName: nginx
  rules:
  - host: api.example
    http:
      paths:
      - { path: /, pathType: Prefix, backend: { service: { name: orders, port: { number: 80 } } } }
