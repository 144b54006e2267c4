# Hyperparameter search for trees that predict late parcels. Import examples/parcels.csv as parcels; then: oml search create examples/tables/search.yaml
budget: 30s
trials: 12
optimize: [roc_auc]
constraints: [latency_p99 <= 20ms]
training:
  model: parcels-late
  dataset: parcels
  input_features: all
  output_features: [{ name: late, type: binary }]
  cross_validation: 3
  model_type: trees
  trees:
    num_iterations: { from: 20, to: 200, scale: log }
    learning_rate: { from: 0.02, to: 0.3, scale: log }
    num_leaves: { choices: [4, 8, 16] }
