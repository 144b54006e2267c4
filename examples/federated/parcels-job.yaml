# Five rounds on the depots' own rows, without a learning rate. Real devices need only this job.
name: parcels-depots
model:
  register_as: parcels-federated
  input_features:
    - { name: weight_kg, type: number, min: 0, max: 20 }
    - { name: distance_km, type: number, min: 0, max: 3000 }
  output_features: [{ name: late, type: category, classes: ["no", "yes"] }]
cohort: { size: 10, quorum: 10, overprovision: 1 }
evaluation: { dataset: parcels, split: test }
stop: { rounds: 5 }
