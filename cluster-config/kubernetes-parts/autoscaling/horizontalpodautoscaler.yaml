# More silos when models run for most of the inference threads' time. It needs a metrics adapter that serves what the pods export to
# Prometheus, prometheus-adapter for example (docs/operations/model-placement.md). The processor's use is no signal: training takes all there is.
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
    # A silo that goes moves its runs to others and loads its models there: one at a time, and only after a quiet quarter of an hour.
    scaleDown:
      stabilizationWindowSeconds: 900
      policies:
        - { type: Pods, value: 1, periodSeconds: 300 }
