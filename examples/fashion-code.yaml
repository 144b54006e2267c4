# Learns without labels: two randomly altered pictures of an image get similar representations, and those of other images differ.
# A linear model on the answers needs few labels; docs/guides/training/self-supervised.md goes through it.
model: fashion-code
dataset: fashion # labels, if there are any, are not looked at
input_features:
  - { name: image, type: image }
output_features:
  - { name: code, type: representation }
