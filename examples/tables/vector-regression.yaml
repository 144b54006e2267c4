# Regression on a vector and a number. Import a Parquet file with the columns
#   embedding (a list of floats, of the same length in every row), area, price
name: vector-regression
model: price
dataset: price

input_features:
  - name: embedding
    type: vector
    encoder: { type: mlp, hidden: [64], activation: gelu, normalization: layer }
  - name: area
    type: number

output_features:
  - name: price
    type: number
    loss: { type: huber, delta: 1 } # the loss is linear beyond one standard deviation

combiner: { type: concat, hidden: [64, 32], activation: gelu }

trainer:
  optimizer: { type: adam, learning_rate: 0.001 }
  schedule: { type: step, step_epochs: 10, gamma: 0.3 }
  gradient_clipping: { norm: 1 }
  epochs: 30
  batch_size: 64

promotion:
  when: [r2 >= 0.8, rmse <= champion.rmse]
