# Certificates by role (OU) for the pods and for Orleans clients, from cert-manager, renewed without a restart.
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: orleansml-selfsigned
spec:
  selfSigned: {}
---
# The cluster's certificate authority. Do not use it for other certificates.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: orleansml-authority
spec:
  isCA: true
  commonName: OrleansMl cluster authority
  secretName: orleansml-authority
  duration: 87600h
  privateKey: { algorithm: ECDSA, size: 256 }
  issuerRef: { name: orleansml-selfsigned, kind: Issuer }
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: orleansml-authority
spec:
  ca: { secretName: orleansml-authority }
---
# Silo certificates allow joining the cluster and acting as a silo.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: orleansml-silo
spec:
  secretName: orleansml-silo-tls
  commonName: orleansml-silo
  subject: { organizations: [OrleansMl], organizationalUnits: [silo] }
  usages: [digital signature, server auth, client auth]
  duration: 2160h
  renewBefore: 720h
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Always }
  issuerRef: { name: orleansml-authority, kind: Issuer }
---
# A client certificate only allows connecting. The app's token determines what it may call (POST /api/v1/cluster-tokens).
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: orleansml-client
spec:
  secretName: orleansml-client-tls
  commonName: orleansml-client
  subject: { organizations: [OrleansMl], organizationalUnits: [client] }
  usages: [digital signature, client auth]
  duration: 2160h
  renewBefore: 720h
  privateKey: { algorithm: ECDSA, size: 256, rotationPolicy: Always }
  issuerRef: { name: orleansml-authority, kind: Issuer }
