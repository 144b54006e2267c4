# Logistic regression on the iris data: no hidden layer, so the network is one linear map and a softmax.
# Import a CSV with the columns sepal_length,sepal_width,petal_length,petal_width,species.
name: iris-linear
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

combiner: { type: linear }

trainer:
  optimizer: { type: sgd, learning_rate: 0.1, momentum: 0.9, weight_decay: 0.0001 }
  epochs: 100
  batch_size: 16
