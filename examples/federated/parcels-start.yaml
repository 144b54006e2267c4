# The network that the devices train. It needs only initial weights, so one step is enough.
model: parcels-start
dataset: parcels
input_features: [{ name: weight_kg, type: number }, { name: distance_km, type: number }]
output_features: [{ name: late, type: category }]
trainer: { epochs: 1, max_steps: 1 }
