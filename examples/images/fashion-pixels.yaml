# The model of fashion-few.yaml on raw pixels, as a baseline.
model: fashion-pixels
dataset: fashion-few
input_features:
  - { name: image, type: image, encoder: { type: flatten } }
output_features:
  - { name: label, type: category }
