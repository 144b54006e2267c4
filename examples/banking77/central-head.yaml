# The baseline for head.yaml: the same linear head, trained on all rows in the cluster.
model: banking77-central-head
dataset: banking77
input_features: [{ name: text, type: text, encoder: { type: pretrained, model: minilm } }]
combiner: { hidden: [] }
output_features: [{ name: category, type: category }]
