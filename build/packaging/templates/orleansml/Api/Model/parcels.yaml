model: parcels
dataset: parcels
input_features:
  - { name: carrier, type: category }
  - { name: weight_kg, type: number }
  - { name: distance_km, type: number }
  - { name: express, type: binary }
output_features:
  - { name: late, type: binary }
trainer: { optimizer: { type: newton } }
