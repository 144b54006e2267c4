# Initial weights for the federated jobs in this folder. A job starts from a model version, here one trained for a single step.
name: federated-start
model: fashion-start
dataset: fashion

input_features:
  - name: image
    type: image
    preprocessing: { scaling: standardize }
    encoder: { type: mlp, hidden: [200, 200] }

output_features:
  - name: label
    type: category

trainer:
  optimizer: { type: sgd, learning_rate: 0.001 }
  epochs: 1
  max_steps: 1
  batch_size: 32
