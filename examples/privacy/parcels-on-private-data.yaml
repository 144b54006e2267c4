# Trains on a private copy of examples/parcels.csv, imported as orders-private. Its owner has declared the columns.
model: orders-late
dataset: orders-private
input_features: all
output_features:
  - { name: late, type: binary }
privacy: { epsilon: 3 }
