# A complete cluster with its database, small enough for one machine: kubectl apply -k cluster-config/kubernetes-trial
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../kubernetes
components:
  - ../kubernetes-parts/database
patches:
  - target: { kind: StatefulSet, name: orleansml$ }
    patch: |-
      - op: replace
        path: /spec/template/spec/containers/0/resources
        value: { requests: { cpu: 250m, memory: 1Gi }, limits: { memory: 3Gi } }
      - op: replace
        path: /spec/volumeClaimTemplates/0/spec/resources/requests/storage
        value: 5Gi
