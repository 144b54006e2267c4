# Mutual TLS between silos and with Orleans clients. Requires cert-manager. Scale to 0 before switching it on or off.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - certificates.yaml
patches:
  - path: statefulset.yaml
