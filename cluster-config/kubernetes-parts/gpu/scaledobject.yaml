# One GPU silo for each GPU slot that is in use or waited for, and none when there is no such task.
apiVersion: keda.sh/v1alpha1
kind: ScaledObject
metadata:
  name: orleansml-gpu
  labels:
    app.kubernetes.io/name: orleansml-gpu
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: StatefulSet, name: orleansml-gpu }
  minReplicaCount: 0
  maxReplicaCount: 4
  pollingInterval: 15
  # Seconds without a queued or running GPU task before all GPU silos stop.
  cooldownPeriod: 600
  advanced:
    horizontalPodAutoscalerConfig:
      behavior:
        # A StatefulSet removes its last pod, busy or not. So the count only falls to zero, which KEDA does once all are idle.
        scaleDown: { selectPolicy: Disabled }
  triggers:
    - type: prometheus
      metricType: AverageValue
      metadata:
        # Set your Prometheus here. If it scrapes several clusters, add a namespace label to both selectors.
        serverAddress: http://prometheus.monitoring.svc:9090
        query: max(oml_pool_queue_depth{accelerator="cuda"}) + max(oml_pool_slots_busy{accelerator="cuda"})
        # GPUs per pod.
        threshold: "1"
        # Missing metrics must be an error: read as zero, they would stop running tasks.
        ignoreNullValues: "false"
