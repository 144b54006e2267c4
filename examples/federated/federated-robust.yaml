# Robust aggregation for untrusted devices: a trimmed mean of the updates, excluding those with unusually large norms.
name: fashion-robust
model: { start: fashion-start, register_as: fashion-phones }
cohort: { size: 20, quorum: 16, deadline_seconds: 60 }
work: { epochs: 1, batch: 10, learning_rate: 0.05 }
aggregation: { rule: trimmed_mean, share: 0.25 }
screening: { outlier_factor: 5 }
evaluation: { dataset: fashion, split: test }
stop: { rounds: 40 }
