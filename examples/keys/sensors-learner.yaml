online: { topic: readings, per_key: sensor }
anomalies:
  value: celsius
  time: at
  false_alarm_rate: 0.001
  output: sensor-alerts
  silent_after_seconds: 900
