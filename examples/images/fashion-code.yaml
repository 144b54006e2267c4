# Contrastive learning without labels: two augmented views of an image get similar representations, other images different ones.
# A linear model on these representations needs few labels; see docs/guides/training/self-supervised.md.
model: fashion-code
dataset: fashion # labels, if any, are ignored
input_features:
  - { name: image, type: image }
output_features:
  - { name: code, type: representation }
