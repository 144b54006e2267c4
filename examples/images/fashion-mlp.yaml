# Dense layers over the pixels of Fashion-MNIST: faster than the convolutional network, a little less accurate.
name: fashion-mlp
model: fashion
dataset: fashion

input_features:
  - name: image
    type: image
    preprocessing: { scaling: standardize }
    encoder: { type: mlp, hidden: [128] }

output_features:
  - name: label
    type: category

trainer:
  optimizer: { type: adam, learning_rate: 0.002 }
  schedule: { type: cosine, warmup_steps: 100 }
  epochs: 10
  batch_size: 128
  # Keeps the epoch with the best validation accuracy.
  early_stopping: { metric: accuracy, patience: 3 }

promotion:
  when: [accuracy >= 0.85, accuracy > champion.accuracy]
