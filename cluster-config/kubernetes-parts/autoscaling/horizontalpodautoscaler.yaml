# Scales on inference thread utilization. Requires a Prometheus metrics adapter such as prometheus-adapter
# (docs/operations/model-placement.md). CPU usage is not a useful signal, because training uses all available CPU.
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata:
  name: orleansml
  labels:
    app.kubernetes.io/name: orleansml
spec:
  scaleTargetRef:
    apiVersion: apps/v1
    kind: StatefulSet
    name: orleansml
  minReplicas: 3
  maxReplicas: 9
  metrics:
    - type: Pods
      pods:
        metric:
          name: oml_serving_threads_utilization
        target:
          type: AverageValue
          averageValue: 700m
  behavior:
    scaleUp:
      policies:
        - { type: Pods, value: 2, periodSeconds: 60 }
    # Removing a silo moves its runs and reloads its models elsewhere, so remove one at a time, after 15 quiet minutes.
    scaleDown:
      stabilizationWindowSeconds: 900
      policies:
        - { type: Pods, value: 1, periodSeconds: 300 }
