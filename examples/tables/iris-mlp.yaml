# Fisher's iris data: four measurements, three species. Import a CSV with these columns:
#   sepal_length,sepal_width,petal_length,petal_width,species
name: iris-mlp
model: iris
dataset: iris

input_features:
  - { name: sepal_length, type: number }
  - { name: sepal_width, type: number }
  - { name: petal_length, type: number }
  - { name: petal_width, type: number }

output_features:
  - name: species
    type: category

combiner:
  type: concat
  hidden: [16, 16]
  activation: tanh

trainer:
  optimizer: { type: adam, learning_rate: 0.01 }
  epochs: 100
  batch_size: 16
