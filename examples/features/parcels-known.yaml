# Predicts late parcels from point-in-time carrier features, as of each order. Requests need only the carrier's name for these.
model: parcels-known
dataset: parcels
time: ordered
features: [carriers]
input_features: { except: [ordered] }
output_features:
  - { name: late, type: binary }
