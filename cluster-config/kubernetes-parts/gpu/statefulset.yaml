# Silos that only train, with one GPU each. kustomization.yaml adds the main silos' environment, volumes, probes and security settings.
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: orleansml-gpu
  labels:
    app.kubernetes.io/name: orleansml-gpu
spec:
  serviceName: orleansml-gpu
  # There is no `replicas` field, because each `kubectl apply` would reset the autoscaler's count.
  podManagementPolicy: Parallel
  # The volume holds only a cache, and a retained one would tie the next pod to its zone.
  persistentVolumeClaimRetentionPolicy: { whenScaled: Delete, whenDeleted: Delete }
  selector:
    matchLabels:
      app.kubernetes.io/name: orleansml-gpu
  template:
    metadata:
      labels:
        # This name keeps the pods out of the client service and the disruption budget: they have no gateway.
        app.kubernetes.io/name: orleansml-gpu
        orleans/serviceId: orleansml
        orleans/clusterId: orleansml
      annotations:
        cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
    spec:
      # To scale nodes from zero, use a label that the node pool itself declares.
      nodeSelector:
        nvidia.com/gpu.present: "true"
      tolerations:
        - { key: nvidia.com/gpu, operator: Exists, effect: NoSchedule }
      containers:
        - name: silo
          image: orleansml/silo-cuda:0.9.0
          args:
            - --config=/etc/orleansml/silo.json
            - --roles=train
            # The device plugin shows a container only its own GPUs, numbered from 0.
            - --slots=cuda:0
            # Clients must not connect to silos that stop when they are idle.
            - --Silo:GrpcUrl=
            - --Silo:GatewayPort=0
          resources:
            requests: { cpu: "2", memory: 12Gi }
            # The workers of cuda:0 and cpu:0 get a quarter of the memory each, and CUDA's libraries alone take gigabytes.
            limits: { memory: 24Gi, nvidia.com/gpu: 1 }
