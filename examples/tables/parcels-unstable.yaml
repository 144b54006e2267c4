# A network whose learning rate is 100 times too high; see docs/guides/reports/debugging.md.
model: parcels-unstable
dataset: parcels
input_features: all
output_features:
  - { name: late, type: binary }
combiner: { hidden: [64, 32] }
trainer:
  optimizer: { learning_rate: 0.3 }
  epochs: 5
