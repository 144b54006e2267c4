# Adversarial training on Fashion-MNIST: the network learns from images that PGD has changed by up to 0.1 per pixel.
# Measure the result with: oml model report fashion-robust --full
name: fashion-adversarial
model: fashion-robust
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
  schedule: { type: cosine }
  epochs: 10
  batch_size: 128
  adversarial: { epsilon: 0.1, steps: 2 }
