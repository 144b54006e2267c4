# Searches for the learning rate of fit.py. A real search needs 20 trials or more.
script:
  code: fit.py
  parameters:
    lr: { from: 0.001, to: 0.5, scale: log }
    epochs: 10
metric: val_loss
direction: minimize
trials: 3
