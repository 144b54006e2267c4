# promtool test rules cluster-config/monitoring/alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: A model whose calls fail is named, and callers' own mistakes and changes of mind are no failures
    interval: 15s
    input_series:
      - series: oml_gateway_inference_duration_seconds_count{instance="a",model="churn",version="3",outcome="success"}
        values: 0+90x120
      - series: oml_gateway_inference_duration_seconds_count{instance="a",model="churn",version="3",outcome="error"}
        values: 0+10x120
      - series: oml_gateway_inference_duration_seconds_count{instance="a",model="fashion",version="1",outcome="success"}
        values: 0+90x120
      - series: oml_gateway_inference_duration_seconds_count{instance="a",model="fashion",version="1",outcome="invalid"}
        values: 0+90x120
      - series: oml_gateway_inference_duration_seconds_count{instance="a",model="fashion",version="1",outcome="cancelled"}
        values: 0+90x120
    alert_rule_test:
      - eval_time: 3m
        alertname: ModelCallsFail
        exp_alerts: []
      - eval_time: 20m
        alertname: ModelCallsFail
        exp_alerts:
          - exp_labels: { model: churn, severity: critical }
            exp_annotations:
              summary: '10% of requests to churn are failing.'
              action: 'Send a test request and read the error in the response. If a new version is failing, roll the alias back: oml model alias churn champion VERSION.'

  - name: A learner is named when its mean loss grows
    interval: 1m
    input_series:
      - series: oml_learner_events_total{topic="sales",learner="shops"}
        values: 0+100x200
      - series: oml_learner_loss_total{topic="sales",learner="shops"}
        values: 0+25x150 4000+250x49
    alert_rule_test:
      - eval_time: 150m
        alertname: LearnerErrorGrows
        exp_alerts: []
      - eval_time: 180m
        alertname: LearnerErrorGrows
        exp_alerts:
          - exp_labels: { topic: sales, learner: shops, severity: warning }
            exp_annotations:
              summary: 'The mean loss of learner shops of sales is more than three times its usual value.'
              action: 'Run oml learner show sales shops. Check the recent events for wrong values; if they are right, retrain the shared model or set online.half_life.'

  - name: A model is slow when it takes three times as long as on the day before
    interval: 1m
    input_series:
      # 1,000 requests per minute, taking 4 to 5 ms at first and 40 to 50 ms after 25 hours.
      - series: oml_gateway_inference_duration_seconds_bucket{model="churn",outcome="success",le="0.004"}
        values: 0+0x1600
      - series: oml_gateway_inference_duration_seconds_bucket{model="churn",outcome="success",le="0.005"}
        values: 0+1000x1500 1500000+0x100
      - series: oml_gateway_inference_duration_seconds_bucket{model="churn",outcome="success",le="0.04"}
        values: 0+1000x1500 1500000+0x100
      - series: oml_gateway_inference_duration_seconds_bucket{model="churn",outcome="success",le="0.05"}
        values: 0+1000x1600
      - series: oml_gateway_inference_duration_seconds_bucket{model="churn",outcome="success",le="+Inf"}
        values: 0+1000x1600
      - series: oml_gateway_inference_duration_seconds_count{model="churn",outcome="success"}
        values: 0+1000x1600
    promql_expr_test:
      - expr: oml:latency_seconds:p99_10m
        eval_time: 24h
        exp_samples: [{ labels: 'oml:latency_seconds:p99_10m{model="churn"}', value: 0.00499 }]
    alert_rule_test:
      - eval_time: 24h
        alertname: ModelIsSlow
        exp_alerts: []
      - eval_time: 25h30m
        alertname: ModelIsSlow
        exp_alerts:
          - exp_labels: { model: churn, severity: warning }
            exp_annotations:
              summary: 'The p99 latency of churn is 49.9ms, more than three times its usual value.'
              action: 'Run oml model stats churn to compare queue time with inference time. If queue time is high, add serving silos; if inference time has grown, compare model versions and request sizes.'

  - name: The first event of a counter counts, and what was there before the first look does not
    interval: 1m
    input_series:
      - series: up{job="orleansml",instance="a"}
        values: 1x60
      - series: oml_training_runs_total{instance="a",phase="Failed"}
        values: _x30 1x30
      - series: up{job="orleansml",instance="b"}
        values: _x30 1x30
      - series: oml_predictor_loads_total{instance="b",result="failed"}
        values: _x30 7x30
    alert_rule_test:
      - eval_time: 29m
        alertname: TrainingRunFailed
        exp_alerts: []
      - eval_time: 32m
        alertname: TrainingRunFailed
        exp_alerts:
          - exp_labels: { instance: a, phase: Failed, severity: warning }
            exp_annotations:
              summary: 'A training run failed and will not be retried.'
              action: 'Find the run with oml run list --status failed. oml run show RUN shows each attempt''s error, and oml run resume RUN resumes it from its latest checkpoint.'
      - eval_time: 32m
        alertname: ModelDoesNotLoad
        exp_alerts: []

  - name: What fills up is told before it is full
    interval: 1m
    input_series:
      - series: oml_serving_queue_depth{instance="a"}
        values: 80x60
      - series: oml_training_queue{instance="a"}
        values: 2x60
      - series: oml_training_queue{instance="b"}
        values: 0x60
      - series: oml_serving_threads_utilization{instance="a"}
        values: 0.97x60
      - series: oml_gateway_refused_total{instance="a",cause="load"}
        values: 0+60x60
      - series: oml_gateway_refused_total{instance="a",cause="quota"}
        values: 0+60x60
      - series: oml_events_lag{instance="a",topic="clicks",group="score"}
        values: 0+10x60
      - series: oml_events_lag{instance="b",topic="clicks",group="score"}
        values: 0+10x60
      - series: oml_events_lag{instance="a",topic="clicks",group="audit"}
        values: 500-5x60
      - series: oml_certificate_expiry_seconds{instance="a",use="http"}
        values: 866400x60
    promql_expr_test:
      - expr: sort(count by (alertname) (ALERTS{alertstate="firing"}))
        eval_time: 50m
        exp_samples:
          - { labels: '{alertname="CallsAreRefused"}', value: 1 }
          - { labels: '{alertname="CallsWait"}', value: 1 }
          - { labels: '{alertname="CertificateEnds"}', value: 1 }
          - { labels: '{alertname="EventsPileUp"}', value: 1 }
          - { labels: '{alertname="InferenceThreadsBusy"}', value: 1 }
          - { labels: '{alertname="TrainingRunsWait"}', value: 1 }

  - name: An unavailable slot is named with its silo until it recovers
    interval: 1m
    input_series:
      - series: oml_slot_unavailable{instance="a",silo="silo-1",slot="silo-1/cuda:0"}
        values: 0x20
      - series: oml_slot_unavailable{instance="b",silo="silo-2",slot="silo-2/cuda:0"}
        values: 0x20
      - series: oml_slot_unavailable{instance="b",silo="silo-2",slot="silo-2/cuda:1"}
        values: 1x10 0x10
    alert_rule_test:
      - eval_time: 5m
        alertname: SlotUnavailable
        exp_alerts:
          - exp_labels: { silo: silo-2, slot: "silo-2/cuda:1", severity: warning }
            exp_annotations:
              summary: 'Slot silo-2/cuda:1 of silo silo-2 is unavailable: its GPU is missing or failing.'
              action: 'oml status shows the reason; run oml doctor on that node. The slot accepts tasks again once a probe passes.'
      - eval_time: 15m
        alertname: SlotUnavailable
        exp_alerts: []

  - name: A silo that is gone, workers that die and events that nobody could answer
    interval: 1m
    input_series:
      - series: up{job="orleansml",instance="a"}
        values: 1x20 0x20
      - series: up{job="orleansml",instance="b"}
        values: 1x40
      - series: oml_health_problem{instance="b",check="database"}
        values: 0x20 1x20
      - series: oml_health_problem{instance="b",check="silo"}
        values: 0x40
      - series: oml_database_rollback{instance="b"}
        values: 0x20 1x20
      - series: oml_link_broken{instance="b",silo="a",peer="database"}
        values: 0x20 1x20
      - series: oml_training_attempts_total{instance="b",outcome="OutOfMemory"}
        values: 0x20 0+1x20
      - series: oml_training_attempts_total{instance="b",outcome="HandedOver"}
        values: 0+1x40
      - series: oml_events_dead_total{instance="b",topic="clicks",group="score"}
        values: 0x30 1x10
      - series: oml_stream_lost_total{instance="b",topic="clicks",cause="evicted"}
        values: _x30 1x10
    promql_expr_test:
      - expr: count by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 15m
        exp_samples: []
      - expr: sort(count by (alertname) (ALERTS{alertstate="firing"}))
        eval_time: 35m
        exp_samples:
          - { labels: '{alertname="DatabaseRolledBack"}', value: 1 }
          - { labels: '{alertname="DeadLetters"}', value: 1 }
          - { labels: '{alertname="LinkBroken"}', value: 1 }
          - { labels: '{alertname="SiloDown"}', value: 1 }
          - { labels: '{alertname="SiloHasProblem"}', value: 1 }
          - { labels: '{alertname="StreamItemsLost"}', value: 1 }
          - { labels: '{alertname="TrainingWorkersDie"}', value: 1 }
