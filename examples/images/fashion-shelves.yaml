# Transfer learning: with a pretrained trunk, 200 labeled images are enough to learn custom classes.
model: fashion-shelves
dataset: shelves
start_from: { model: fashion-shared, take: trunk, rates: { trunk: 0 } }
input_features:
  - { name: image, type: image }
output_features:
  - { name: label, type: category }
