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
          summary: '{{ $value | humanizePercentage }} of the calls of {{ $labels.model }} fail.'
          action: 'Call it once: the answer says what is wrong. If a new version fails, point the alias back: oml model alias {{ $labels.model }} champion VERSION.'
      - alert: ModelIsSlow
        # Compares with the same model's previous day; without that history, the alert does not fire.
        expr: >-
          oml:latency_seconds:p99_10m > 3 * avg_over_time(oml:latency_seconds:p99_10m[1d] offset 1h)
          and oml:calls:rate5m > 0.1
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The slowest hundredth of the calls of {{ $labels.model }} takes more than {{ $value | humanizeDuration }}, three times its normal.'
          action: 'oml model stats {{ $labels.model }} tells waiting from running. If it waits, add silos that serve; if it runs longer, compare versions and sizes of requests.'
      - alert: CallsAreRefused
        expr: sum by (cause) (rate(oml_gateway_refused_total{cause=~"load|memory"}[5m])) > 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: 'Silos refuse {{ $value | humanize }} requests a second for want of room ({{ $labels.cause }}).'
          action: 'Add silos with the role gateway, or raise Gateway:MaxConcurrentRequests (load) or Gateway:MaxBytesInFlight (memory) where they have memory left.'
      - alert: CallsWait
        expr: min_over_time(oml_serving_queue_depth[5m]) > 50
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} calls and more wait for a model on {{ $labels.instance }} all the time.'
          action: 'Add silos that serve; past the queue''s limit callers are refused.'
      - alert: ModelDoesNotLoad
        expr: >-
          increase(oml_predictor_loads_total{result="failed"}[15m]) > 0
          or (oml_predictor_loads_total{result="failed"} unless oml_predictor_loads_total{result="failed"} offset 15m) > 0 and on (instance) up offset 15m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} could not load a model version.'
          action: 'Its log names the version and the reason. oml model index lists what is not loaded, and why.'
      - alert: ModelWatchRaised
        expr: >-
          increase(oml_watch_alerts_total{change="raised"}[15m]) > 0
          or (oml_watch_alerts_total{change="raised"} unless oml_watch_alerts_total{change="raised"} offset 15m) > 0 and on (instance) up offset 15m
        labels: { severity: warning }
        annotations:
          summary: 'A watched model''s data or answers have left the bounds of its policy.'
          action: 'The console''s first page shows which; oml model alerts MODEL lists them.'

  - name: orleansml-training
    rules:
      - alert: TrainingRunFailed
        expr: >-
          increase(oml_training_runs_total{phase="Failed"}[15m]) > 0
          or (oml_training_runs_total{phase="Failed"} unless oml_training_runs_total{phase="Failed"} offset 15m) > 0 and on (instance) up offset 15m
        labels: { severity: warning }
        annotations:
          summary: 'A training run failed for good.'
          action: 'oml runs ls --status failed, then oml runs show RUN: it has each attempt''s error. oml runs resume RUN goes on from its last checkpoint.'
      - alert: TrainingWorkersDie
        expr: sum by (outcome) (increase(oml_training_attempts_total{outcome=~"Crashed|OutOfMemory|Hung"}[1h])) > 2
        labels: { severity: warning }
        annotations:
          summary: 'Workers ended {{ $value | humanize }} times in an hour: {{ $labels.outcome }}.'
          action: 'OutOfMemory: raise Workers:MemoryLimitBytes or train on a silo with more. Else oml runs show RUN has the end of the worker''s output.'
      - alert: TrainingRunsWait
        expr: sum(min_over_time(oml_training_queue[30m])) > 0
        labels: { severity: warning }
        annotations:
          summary: '{{ $value }} training runs have waited for half an hour.'
          action: 'oml status shows the slots. If none is free, add silos that train; if some are, the runs ask for an accelerator or labels that no slot has.'

  - name: orleansml-silos
    rules:
      - alert: SiloDown
        expr: up{job="orleansml"} == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} does not answer Prometheus.'
          action: 'If it was not stopped on purpose, read the end of its log and start it again. If it runs, the key of the scrape job may have been revoked.'
      - alert: SiloHasProblem
        expr: oml_health_problem == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: '{{ $labels.instance }} finds something wrong with its {{ $labels.check }}.'
          action: 'GET /health of that silo, or its log, says what. While a database or a disk is away it goes on with what it can do without.'
      - alert: InferenceThreadsBusy
        expr: avg_over_time(oml_serving_threads_utilization[15m]) > 0.9
        labels: { severity: warning }
        annotations:
          summary: 'The inference threads of {{ $labels.instance }} are busy for {{ $value | humanizePercentage }} of the time.'
          action: 'Add silos that serve, or give this one more processors and Onnx threads.'
      - alert: CertificateEnds
        expr: (oml_certificate_expiry_seconds - time()) / 86400 < 14
        labels: { severity: critical }
        annotations:
          summary: 'The certificate of {{ $labels.use }} on {{ $labels.instance }} ends in {{ $value | humanize }} days.'
          action: 'Write the renewed certificate over its file: the silo reads it again by itself.'

  - name: orleansml-events
    rules:
      - alert: EventsPileUp
        expr: >-
          max by (topic, group) (oml_events_lag) > 100
          and max by (topic, group) (oml_events_lag) > max by (topic, group) (oml_events_lag offset 15m)
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.group }} is {{ $value }} events behind in {{ $labels.topic }}, and falls back.'
          action: 'oml topic groups {{ $labels.topic }} shows whether it is paused or repeats an event that fails. Else add silos that serve, up to the topic''s partitions.'
      - alert: DeadLetters
        expr: >-
          increase(oml_events_dead_total[15m]) > 0
          or (oml_events_dead_total unless oml_events_dead_total offset 15m) > 0 and on (instance) up offset 15m
        labels: { severity: warning }
        annotations:
          summary: '{{ $labels.group }} gave up events of {{ $labels.topic }}.'
          action: 'oml topic dead {{ $labels.topic }} {{ $labels.group }} lists them with their errors; with --retry they are tried again.'
