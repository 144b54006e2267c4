# Logistic regression for examples/parcels.csv, imported as parcels.
model: parcels-linear
dataset: parcels
input_features: all
output_features:
  - { name: late, type: binary }
trainer: { optimizer: { type: newton } }
