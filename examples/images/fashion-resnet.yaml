# A residual network on Fashion-MNIST with augmented images: slower and more accurate. Use a GPU if available.
name: fashion-resnet
model: fashion
dataset: fashion

input_features:
  - name: image
    type: image
    preprocessing: { scaling: standardize }
    encoder:
      type: resnet
      channels: [16, 32, 64] # the channels of three stages
      blocks: 2 # two blocks of two convolutions in each
      dropout: 0.1

output_features:
  - name: label
    type: category
    loss: { type: cross_entropy, label_smoothing: 0.05 }

trainer:
  optimizer: { type: adamw, learning_rate: 0.003, weight_decay: 0.01 }
  schedule: { type: cosine, warmup_steps: 200 }
  epochs: 15
  batch_size: 128
  gradient_clipping: { norm: 5 }
  augmentation: { horizontal_flip: true, crop_padding: 2, erase: 0.1 }

compute:
  accelerator: cpu # cuda requires a silo with a GPU slot
  max_attempts: 3

checkpoints: { every_steps: 200, every_seconds: 120, keep: 3 }
