# Prometheus alerts for an OrleansMl cluster: latency, errors and saturation. docs/operations/observability.md#alerts has the list.
# A counter first appears at its first event, which increase() misses; "x unless x offset 15m" detects it if the silo was scraped before.
groups:
  - name: orleansml-models
    rules:
      - record: oml:calls:rate5m
        expr: sum by (model) (rate(oml_gateway_inference_duration_seconds_count{outcome!="cancelled"}[5m]))
      - record: oml:failures:rate5m
        expr: sum by (model) (rate(oml_gateway_inference_duration_seconds_count{outcome="error"}[5m]))
      - record: oml:latency_seconds:p99_10m
        expr: histogram_quantile(0.99, sum by (model, le) (rate(oml_gateway_inference_duration_seconds_bucket{outcome="success"}[10m])))

      - alert: ModelCallsFail
        expr: oml:failures:rate5m / oml:calls:rate5m > 0.02 and oml:failures:rate5m > 0.01
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: '{{ $value | humanizePercentage }} of requests to {{ $labels.model }} are failing.'
          action: 'Send a test request and read the error in the response. If a new version is failing, roll the alias back: oml model alias {{ $labels.model }} champion VERSION.'
      - alert: ModelIsSlow
        # Compares with the same model's previous day; without that history, the alert does not fire.
        expr: >-
          oml:latency_seconds:p99_10m > 3 * avg_over_time(oml:latency_seconds:p99_10m[1d] offset 1h)
          and oml:calls:rate5m > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The p99 latency of {{ $labels.model }} is {{ $value | humanizeDuration }}, more than three times its usual value.'
          action: 'Run oml model stats {{ $labels.model }} to compare queue time with inference time. If queue time is high, add serving silos; if inference time has grown, compare model versions and request sizes.'
      - alert: LearnerErrorGrows
        # Compares with the same learner's previous day, and needs 100 recent events.
        expr: >-
          sum by (topic, learner) (rate(oml_learner_loss_total[15m]))
          / (sum by (topic, learner) (rate(oml_learner_events_total[15m])) > 100 / 900)
          > 3 * sum by (topic, learner) (rate(oml_learner_loss_total[1d] offset 1h))
          / sum by (topic, learner) (rate(oml_learner_events_total[1d] offset 1h))
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'The mean loss of learner {{ $labels.learner }} of {{ $labels.topic }} is more than three times its usual value.'
          action: 'Run oml learner show {{ $labels.topic }} {{ $labels.learner }}. Check the recent events for wrong values; if they are right, retrain the shared model or set online.half_life.'
      - alert: CallsAreRefused
        expr: sum by (cause) (rate(oml_gateway_refused_total{cause=~"load|memory"}[5m])) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Silos are rejecting {{ $value | humanize }} requests per second because they are overloaded ({{ $labels.cause }}).'
          action: 'Add silos with the role gateway, or raise Gateway:MaxConcurrentRequests (load) or Gateway:MaxBytesInFlight (memory) on silos with free memory.'
      - alert: CallsWait
        expr: min_over_time(oml_serving_queue_depth[5m]) > 50
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: 'At least {{ $value }} requests are continuously queued for a model on {{ $labels.instance }}.'
          action: 'Add serving silos. Requests are rejected once the queue is full.'
      - alert: ModelDoesNotLoad
        expr: >-
          increase(oml_predictor_loads_total{result="failed"}[15m]) > 0
          or (oml_predictor_loads_total{result="failed"} unless oml_predictor_loads_total{result="failed"} offset 15m) > 0 and on (instance) up offset 15m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} could not load a model version.'
          action: 'Check the silo''s log for the version and the reason. oml model index lists the versions that are not loaded, with reasons.'
      - alert: ModelWatchRaised
        expr: >-
          increase(oml_watch_alerts_total{change="raised"}[15m]) > 0
          or (oml_watch_alerts_total{change="raised"} unless oml_watch_alerts_total{change="raised"} offset 15m) > 0 and on (instance) up offset 15m
        labels: { severity: warning }
        annotations:
          summary: 'A monitored model''s inputs or predictions have crossed a threshold of its monitoring policy.'
          action: 'Find the model on the console''s overview page, then list its alerts with oml model alerts MODEL.'

  - name: orleansml-training
    rules:
      - alert: TrainingRunFailed
        expr: >-
          increase(oml_training_runs_total{phase="Failed"}[15m]) > 0
          or (oml_training_runs_total{phase="Failed"} unless oml_training_runs_total{phase="Failed"} offset 15m) > 0 and on (instance) up offset 15m
        labels: { severity: warning }
        annotations:
          summary: 'A training run failed and will not be retried.'
          action: 'Find the run with oml run list --status failed. oml run show RUN shows each attempt''s error, and oml run resume RUN resumes it from its latest checkpoint.'
      - alert: TrainingWorkersDie
        expr: sum by (outcome) (increase(oml_training_attempts_total{outcome=~"Crashed|OutOfMemory|Hung"}[1h])) > 2
        labels: { severity: warning }
        annotations:
          summary: 'Training workers terminated abnormally {{ $value | humanize }} times in the last hour: {{ $labels.outcome }}.'
          action: 'For OutOfMemory, raise Workers:MemoryLimitBytes or train on a silo with more memory. Otherwise, see the worker''s last output with oml run show RUN.'
      - alert: SlotUnavailable
        expr: max by (silo, slot) (oml_slot_unavailable) == 1
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: 'Slot {{ $labels.slot }} of silo {{ $labels.silo }} is unavailable: its GPU is missing or failing.'
          action: 'oml status shows the reason; run oml doctor on that node. The slot accepts tasks again once a probe passes.'
      - alert: TrainingRunsWait
        expr: sum(min_over_time(oml_training_queue[30m])) > 0
        labels: { severity: warning }
        annotations:
          summary: 'At least {{ $value }} training runs have been in the queue throughout the last 30 minutes.'
          action: 'Check the slots with oml status. If none is free, add training silos; otherwise, oml run show RUN says why no slot can take the run.'

  - name: orleansml-silos
    rules:
      - alert: SiloDown
        expr: up{job="orleansml"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} is not responding to Prometheus scrapes.'
          action: 'If it was not stopped on purpose, check the end of its log and restart it. If it is running, the scrape job''s API key may have been revoked.'
      - alert: SiloHasProblem
        expr: oml_health_problem == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} is failing its {{ $labels.check }} health check.'
          action: 'See GET /health on that silo, or its log, for details. While a database or disk is unavailable, the silo continues the operations that do not need it.'
      - alert: LinkBroken
        expr: max by (silo, peer) (oml_link_broken) == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: 'Silo {{ $labels.silo }} cannot reach {{ $labels.peer }}.'
          action: 'Check the network and firewalls between the two, in both directions. If oml status says that the silo was removed, it rejoins when it is restarted and the link works.'
      - alert: DatabaseRolledBack
        expr: max(oml_database_rollback) == 1
        labels: { severity: critical }
        annotations:
          summary: 'The database may have lost commits within the last day.'
          action: 'oml status names the period. Repeat its key revocations and erasures, and decide whether to resume private federated jobs.'
      - alert: InferenceThreadsBusy
        expr: avg_over_time(oml_serving_threads_utilization[15m]) > 0.9
        labels: { severity: warning }
        annotations:
          summary: 'The inference threads of {{ $labels.instance }} are busy {{ $value | humanizePercentage }} of the time.'
          action: 'Add serving silos, or give this silo more CPU cores and Onnx threads.'
      - alert: CertificateEnds
        expr: (oml_certificate_expiry_seconds - time()) / 86400 < 14
        labels: { severity: critical }
        annotations:
          summary: 'The {{ $labels.use }} certificate on {{ $labels.instance }} expires in {{ $value | humanize }} days.'
          action: 'Overwrite the certificate file with the renewed certificate. The silo reloads it automatically.'

  - name: orleansml-events
    rules:
      - alert: EventsPileUp
        expr: >-
          max by (topic, group) (oml_events_lag) > 100
          and max by (topic, group) (oml_events_lag) > max by (topic, group) (oml_events_lag offset 15m)
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: 'Consumer group {{ $labels.group }} is {{ $value }} events behind on topic {{ $labels.topic }}, and its lag is growing.'
          action: 'oml topic groups {{ $labels.topic }} shows whether the group is paused or is retrying a failing event. Otherwise, add serving silos, up to the topic''s number of partitions.'
      - alert: DeadLetters
        expr: >-
          increase(oml_events_dead_total[15m]) > 0
          or (oml_events_dead_total unless oml_events_dead_total offset 15m) > 0 and on (instance) up offset 15m
        labels: { severity: warning }
        annotations:
          summary: 'Consumer group {{ $labels.group }} could not process events of topic {{ $labels.topic }} and stored them as dead letters.'
          action: 'oml topic dead {{ $labels.topic }} {{ $labels.group }} lists them with their errors; add --retry to process them again.'
      - alert: StreamItemsLost
        expr: >-
          increase(oml_stream_lost_total[15m]) > 0
          or (oml_stream_lost_total unless oml_stream_lost_total offset 15m) > 0
        labels: { severity: critical }
        annotations:
          summary: 'An Orleans stream into topic {{ $labels.topic }} may have lost items ({{ $labels.cause }}).'
          action: 'Send the items again; the topic discards those that it has. The log names the cause. For long outages, raise the provider''s DataMaxAgeInCache, StreamInactivityPeriod or MaxEventDeliveryTime.'
