# Trains on the imported model's outputs, using that model as a frozen encoder.
model: fashion-head
dataset: fashion-encoded
input_features:
  - { name: features, column: encoded_probabilities, type: vector }
output_features:
  - { name: class, column: label, type: category }
combiner: { hidden: [32] }
