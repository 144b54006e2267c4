# Logistic regression on Fashion-MNIST with differential privacy. Few parameters need little noise.
name: fashion-private
model: fashion-private
dataset: fashion

input_features:
  - name: image
    type: image
    encoder: { type: flatten }

output_features:
  - name: label
    type: category

privacy:
  epsilon: 3
  delta: 0.00001
  # The classes are public knowledge, so they are not taken from the rows.
  columns:
    label: { min: 0, max: 9 }

trainer:
  optimizer: { type: adam, learning_rate: 0.02 }
  schedule: { type: cosine }
  epochs: 10
  batch_size: 1024
