# Fine-tunes the model of examples/parcels.yaml on new rows, replaying earlier rows to prevent forgetting.
model: parcels-late
dataset: parcels
start_from: parcels-late@latest
rows: new
input_features: all
output_features:
  - { name: late, type: binary }
