# A single PostgreSQL server for evaluation, with the password from the secret `orleansml`. It has no replica and no backup.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - postgresql.yaml
