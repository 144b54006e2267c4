# Scores a dataset's test split with the model's champion, and writes the results as a version of another dataset.
# Run it with: oml job create examples/serving/batch-scoring.yaml --follow
model: fashion@champion
dataset: fashion@latest
split: test
# The true label is kept alongside the predicted one, so the outputs get a prefix.
keep: [label]
prefix: predicted_
output: fashion-scored
