# The silos of ../kubernetes plus GPU silos that scale to zero: kubectl apply -k cluster-config/kubernetes-gpu
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources:
  - ../kubernetes
components:
  - ../kubernetes-parts/gpu
