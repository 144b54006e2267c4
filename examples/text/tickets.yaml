# Predicts a message's labels and urgency from its text.
model: tickets
dataset: tickets
input_features: { text: true }          # message is text, channel a category
output_features:
  - { name: labels, type: tags }        # multi-label: a yes or no for each label
  - { name: urgency, type: ordinal, order: [low, medium, high] }
