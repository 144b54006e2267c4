# Scores a whole dataset with an imported model. Its outputs and the label become a new training dataset.
model: fashion@champion
dataset: fashion@latest
keep: [label]
prefix: encoded_
output: fashion-encoded
