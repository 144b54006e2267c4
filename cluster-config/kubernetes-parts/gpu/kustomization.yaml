# Training silos on GPU nodes. Requires NVIDIA's device plugin, KEDA and Prometheus (docs/operations/gpu.md#kubernetes).
# List this component last: it copies settings from the main StatefulSet, including those that earlier components added.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
  - scaledobject.yaml
  - service.yaml
  - statefulset.yaml
patches:
  # The policy must also protect the GPU silos' ports, and admit the GPU silos to the other silos' ports.
  - target: { kind: NetworkPolicy, name: orleansml$ }
    patch: |-
      - op: replace
        path: /spec/podSelector
        value:
          matchExpressions:
            - { key: app.kubernetes.io/name, operator: In, values: [orleansml, orleansml-gpu] }
      - op: add
        path: /spec/ingress/1/from/-
        value: { podSelector: { matchLabels: { app.kubernetes.io/name: orleansml-gpu } } }
replacements:
  - source: { kind: StatefulSet, name: orleansml, fieldPath: spec.volumeClaimTemplates }
    targets: [{ select: { kind: StatefulSet, name: orleansml-gpu }, options: { create: true }, fieldPaths: [spec.volumeClaimTemplates] }]
  - source: { kind: StatefulSet, name: orleansml, fieldPath: spec.template.spec.serviceAccountName }
    targets: [{ select: { kind: StatefulSet, name: orleansml-gpu }, options: { create: true }, fieldPaths: [spec.template.spec.serviceAccountName] }]
  - source: { kind: StatefulSet, name: orleansml, fieldPath: spec.template.spec.terminationGracePeriodSeconds }
    targets: [{ select: { kind: StatefulSet, name: orleansml-gpu }, options: { create: true }, fieldPaths: [spec.template.spec.terminationGracePeriodSeconds] }]
  - source: { kind: StatefulSet, name: orleansml, fieldPath: spec.template.spec.securityContext }
    targets: [{ select: { kind: StatefulSet, name: orleansml-gpu }, options: { create: true }, fieldPaths: [spec.template.spec.securityContext] }]
  - source: { kind: StatefulSet, name: orleansml, fieldPath: spec.template.spec.volumes }
    targets: [{ select: { kind: StatefulSet, name: orleansml-gpu }, options: { create: true }, fieldPaths: [spec.template.spec.volumes] }]
  - source: { kind: StatefulSet, name: orleansml, fieldPath: spec.template.spec.containers.0.securityContext }
    targets: [{ select: { kind: StatefulSet, name: orleansml-gpu }, options: { create: true }, fieldPaths: [spec.template.spec.containers.0.securityContext] }]
  - source: { kind: StatefulSet, name: orleansml, fieldPath: spec.template.spec.containers.0.ports }
    targets: [{ select: { kind: StatefulSet, name: orleansml-gpu }, options: { create: true }, fieldPaths: [spec.template.spec.containers.0.ports] }]
  - source: { kind: StatefulSet, name: orleansml, fieldPath: spec.template.spec.containers.0.env }
    targets: [{ select: { kind: StatefulSet, name: orleansml-gpu }, options: { create: true }, fieldPaths: [spec.template.spec.containers.0.env] }]
  - source: { kind: StatefulSet, name: orleansml, fieldPath: spec.template.spec.containers.0.volumeMounts }
    targets: [{ select: { kind: StatefulSet, name: orleansml-gpu }, options: { create: true }, fieldPaths: [spec.template.spec.containers.0.volumeMounts] }]
  - source: { kind: StatefulSet, name: orleansml, fieldPath: spec.template.spec.containers.0.startupProbe }
    targets: [{ select: { kind: StatefulSet, name: orleansml-gpu }, options: { create: true }, fieldPaths: [spec.template.spec.containers.0.startupProbe] }]
  - source: { kind: StatefulSet, name: orleansml, fieldPath: spec.template.spec.containers.0.readinessProbe }
    targets: [{ select: { kind: StatefulSet, name: orleansml-gpu }, options: { create: true }, fieldPaths: [spec.template.spec.containers.0.readinessProbe] }]
  - source: { kind: StatefulSet, name: orleansml, fieldPath: spec.template.spec.containers.0.livenessProbe }
    targets: [{ select: { kind: StatefulSet, name: orleansml-gpu }, options: { create: true }, fieldPaths: [spec.template.spec.containers.0.livenessProbe] }]
