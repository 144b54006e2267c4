# Ten simulated devices, each with a tenth of the rows.
job: parcels-job.yaml
data: { type: dataset, name: parcels, split: train, inputs: [weight_kg, distance_km], target: late }
devices: 10
