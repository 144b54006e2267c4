# Updates the model of examples/parcels.yaml with the rows that were appended since.
model: parcels-late
dataset: parcels
start_from: parcels-late@latest
rows: new
input_features: all
output_features:
  - { name: late, type: binary }
