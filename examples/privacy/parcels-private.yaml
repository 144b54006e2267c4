# Logistic regression with differential privacy for examples/parcels.csv, imported as deliveries.
model: deliveries-late
dataset: deliveries
input_features:
  - { name: carrier, type: category }
  - { name: distance_km, type: number }
  - { name: express, type: binary }
output_features:
  - { name: late, type: binary }

privacy:
  epsilon: 3
  delta: 0.00001
  columns:
    carrier: { values: [Harbour, Kite, Nordpost, Rapid] }
    distance_km: { min: 0, max: 1000 }
