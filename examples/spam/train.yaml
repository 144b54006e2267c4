# Trains on the probabilistic labels that "oml labeling apply spam" writes.
model: spam-filter
dataset: spam-labeled
input_features: [{ name: text, type: text }]
output_features: [{ name: label, type: category }]
