# A linear model trained on 1,000 labeled images, using embeddings from a self-supervised encoder.
model: fashion-few
dataset: fashion-few
features: [fashion-code]
input_features: { except: [image] }
output_features:
  - { name: label, type: category }
