# The baseline for lora.yaml: the same adapters and head, trained on all rows in the cluster.
model: banking77-central-lora
dataset: banking77
input_features: [{ name: text, type: text, encoder: { type: pretrained, model: minilm } }]
lora: { rank: 8, targets: [query, value] }
output_features: [{ name: category, type: category }]
