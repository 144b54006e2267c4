# An autoscaler in place of a fixed number of silos.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - horizontalpodautoscaler.yaml
patches:
  # Otherwise each `kubectl apply` would reset the autoscaler's replica count.
  - target: { kind: StatefulSet, name: orleansml }
    patch: |-
      - op: remove
        path: /spec/replicas
