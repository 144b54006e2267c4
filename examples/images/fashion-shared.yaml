# Data-parallel training of a convolutional network on four slots, each with a quarter of the images.
model: fashion-shared
dataset: fashion
workers: 4
input_features:
  - name: image
    type: image
    encoder: { type: cnn, channels: [32, 64], hidden: [128] }
output_features:
  - { name: label, type: category }
