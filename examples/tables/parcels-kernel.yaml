# Kernel ridge regression for examples/parcels.csv, imported as parcels.
model: parcels-late-kernel
dataset: parcels
input_features: all
output_features:
  - { name: late, type: binary }

combiner: { type: kernel, length_scale: 1.5 }
trainer:
  optimizer: { type: newton, penalty: 0.5 }

cross_validation: 5
