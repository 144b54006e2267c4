# The service for clients, and the headless service that gives the pods their DNS names.
apiVersion: v1
kind: Service
metadata:
  name: orleansml
  labels:
    app.kubernetes.io/name: orleansml
spec:
  selector:
    app.kubernetes.io/name: orleansml
  ports:
    - { name: http, port: 80, targetPort: http }
    - { name: grpc, port: 8081, targetPort: grpc, appProtocol: kubernetes.io/h2c }
---
apiVersion: v1
kind: Service
metadata:
  name: orleansml-silos
  labels:
    app.kubernetes.io/name: orleansml
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: orleansml
  ports:
    - { name: silo, port: 11111, targetPort: silo }
