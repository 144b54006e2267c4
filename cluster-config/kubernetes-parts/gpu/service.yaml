# The headless service that gives the GPU silos their DNS names.
apiVersion: v1
kind: Service
metadata:
  name: orleansml-gpu
  labels:
    app.kubernetes.io/name: orleansml-gpu
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: orleansml-gpu
  ports:
    - { name: silo, port: 11111, targetPort: silo }
