# DP-FTRL with 1,000 devices.
name: fashion-private
model: { start: fashion-linear, register_as: fashion-private }
cohort: { size: 100, quorum: 100, overprovision: 1, sit_out_rounds: 9 }
work: { epochs: 1, batch: 10, learning_rate: 0.01 }
privacy: { type: central, mechanism: ftrl, epsilon: 8, delta: 0.00001, clip: 0.1 }
evaluation: { dataset: fashion, split: test, every: 100 }
stop: { rounds: 100 }
