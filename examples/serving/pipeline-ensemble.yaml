# An ensemble: three networks run side by side; their probabilities are averaged, the best one counting double, and their
# labels are voted on. Save it with: oml pipeline create fashion-ensemble examples/serving/pipeline-ensemble.yaml
description: Average and vote of three networks, and whether they are sure enough to act on.
steps:
  - { name: one, model: fashion@cheap }
  - { name: two, model: fashion@challenger }
  - { name: three, model: fashion@champion }
  - name: mean
    type: average
    of: [one.label_probabilities, two.label_probabilities, three.label_probabilities]
    weights: [1, 1, 2]
  - name: class
    type: argmax
    input: mean.output
  - name: votes
    type: vote
    of: [one.label, two.label, three.label]
  - name: agreed
    type: threshold
    input: votes.share
    at: 0.99
outputs:
  label_probabilities: mean.output
  class: class.output
  label: votes.output
  agreed: agreed.output
