# Every night at half past two in Berlin: docs/guides/automation/scheduled-scoring.md
cron: "30 2 * * *"
time_zone: Europe/Berlin
batch: # a batch job's definition; names are resolved at each firing
  model: fashion@champion
  dataset: fashion@latest
  split: test
  keep: [label]
  prefix: predicted_
  output: fashion-scored
overlap: skip # queue, cancel
misfire: fire_once # skip
misfire_seconds: 3600
jitter_seconds: 120
