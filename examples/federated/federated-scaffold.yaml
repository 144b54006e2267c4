# For non-IID data across devices: SCAFFOLD corrects client drift.
name: fashion-scaffold
model: { start: fashion-start, register_as: fashion-phones }
cohort: { size: 10, quorum: 8, deadline_seconds: 60 }
work: { epochs: 5, batch: 10, learning_rate: 0.02 }
strategy: { type: scaffold }
evaluation: { dataset: fashion, split: test }
stop: { rounds: 60, when: [accuracy >= 0.82] }
