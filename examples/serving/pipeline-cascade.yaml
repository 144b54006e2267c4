# A cascade over three versions of one model: the cheapest handles most images, and only those with low confidence
# are passed on. Save it with: oml pipeline create fashion-cascade examples/serving/pipeline-cascade.yaml
description: The cheap network first; images with low confidence are passed to the better ones.
steps:
  - name: answer
    type: cascade
    stages:
      - model: fashion@cheap
        accept: max(label_probabilities) >= 0.95
      - model: fashion@challenger
        accept: margin(label_probabilities) >= 0.5
      - model: fashion@champion
    outputs: [label, label_probabilities]
outputs:
  label: answer.label
  label_probabilities: answer.label_probabilities
  stage: answer.stage
