# Configuration shared by all silos. Names, addresses and secrets are set per pod in statefulset.yaml.
apiVersion: v1
kind: ConfigMap
metadata:
  name: orleansml
  labels:
    app.kubernetes.io/name: orleansml
data:
  silo.json: |
    {
      "Silo": {
        "ClusterId": "orleansml",
        "ServiceId": "orleansml",
        "Roles": ["gateway", "serve", "train"],
        "Url": "http://+:8080",
        "GrpcUrl": "http://+:8081",
        "SiloPort": 11111,
        "GatewayPort": 30000,
        "DataDirectory": "/var/lib/orleansml",
        "Slots": ["cpu:0"],
        "Kubernetes": true,
        "TrustedNetwork": true
      },
      "Storage": {
        "Database": { "Provider": "PostgreSql" },
        "Artifacts": { "Kind": "PostgreSql" }
      },
      "Workers": { "HandOverTimeoutSeconds": 60 },
      "Telemetry": { "LogFormat": "json", "Prometheus": true }
    }
