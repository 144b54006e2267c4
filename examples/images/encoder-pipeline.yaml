# Serves the imported encoder and the model trained on its outputs under one name. Save it with:
# oml pipeline create fashion-encoded examples/images/encoder-pipeline.yaml
description: An imported encoder, then a model trained on its outputs.
steps:
  - { name: encoder, model: fashion@champion }
  - { name: head, model: fashion-head, inputs: { features: encoder.probabilities } }
outputs:
  label: head.class
  probabilities: head.class_probabilities
