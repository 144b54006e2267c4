# Gradient-boosted trees for examples/parcels.csv, imported as parcels. Missing values and categories need no preprocessing.
model: parcels-late
dataset: parcels
input_features: all
output_features:
  - { name: late, type: binary }

model_type: trees
trees:
  num_iterations: 300
  learning_rate: 0.05
  num_leaves: 8
  monotone_constraints: { distance_km: 1 } # a longer distance never makes a parcel less likely to be late

# Cross-validation: 500 rows are too few for a hold-out set.
cross_validation: 5
