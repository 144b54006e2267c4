# Traffic between silos is not authenticated (Silo:TrustedNetwork), so only this cluster's pods may reach the silo ports. Labeled apps
# in this namespace may also reach Orleans' gateway port. HTTP, gRPC and /metrics are open, because they require API keys.
# Egress (DNS, database, object storage, the API server) is not restricted.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: orleansml
  labels:
    app.kubernetes.io/name: orleansml
spec:
  podSelector:
    matchLabels:
      app.kubernetes.io/name: orleansml
  policyTypes: ["Ingress"]
  ingress:
    - ports:
        - { port: 8080 }
        - { port: 8081 }
    - from:
        - podSelector:
            matchLabels:
              app.kubernetes.io/name: orleansml
      ports:
        - { port: 11111 }
        - { port: 30000 }
    - from:
        - podSelector:
            matchLabels:
              orleansml/client: "true"
      ports:
        - { port: 30000 }
