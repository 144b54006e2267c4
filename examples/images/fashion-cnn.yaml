# A small convolutional network on Fashion-MNIST: 70,000 images of clothes, 28×28 pixels, ten classes.
# It exceeds 0.90 test accuracy in its second or third epoch, on one thread of an ordinary CPU.
name: fashion-cnn
model: fashion
dataset: fashion # the latest version; fashion@3 would pin one

input_features:
  - name: image
    type: image
    preprocessing: { scaling: standardize }
    encoder:
      type: cnn
      channels: [16, 32] # a 3×3 convolution each, halved by max-pooling
      hidden: [128]

output_features:
  - name: label
    type: category

trainer:
  optimizer: { type: adam, learning_rate: 0.005 }
  schedule: { type: cosine, warmup_steps: 100 }
  epochs: 3
  batch_size: 128
  seed: 42

checkpoints:
  every_seconds: 15
  keep: 2

promotion:
  alias: champion
  when:
    - accuracy >= 0.9 and accuracy >= champion.accuracy
