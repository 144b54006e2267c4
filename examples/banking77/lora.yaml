# Continues from the result of head.yaml, and trains low-rank adapters together with the head.
name: banking77-lora
model:
  start: banking77-head
  register_as: banking77-lora
  lora: { rank: 8, targets: [query, value] }
cohort: { size: 20, quorum: 20, overprovision: 1, deadline_seconds: 3600 }
work: { steps: 4, batch: 8, learning_rate: 0.01, decay: 0.97 }
strategy: { type: fedadam, learning_rate: 0.001, tau: 0.000001 }
evaluation: { dataset: banking77, split: test, every: 40 }
stop: { rounds: 40 }
seed: 1
