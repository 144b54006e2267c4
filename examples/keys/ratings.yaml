model: ratings
dataset: ratings
model_type: trees
input_features:
  - { name: genre, type: category }
  - { name: minutes, type: number }
output_features:
  - { name: rating, type: number }
