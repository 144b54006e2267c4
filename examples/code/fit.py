"""Fits a line by gradient descent, and logs the validation loss after each epoch."""

import argparse

import mlflow
import numpy as np

parser = argparse.ArgumentParser()
parser.add_argument("--lr", type=float, default=0.01)
parser.add_argument("--epochs", type=int, default=10)
args = parser.parse_args()

random = np.random.default_rng(0)
x = random.normal(size=(400, 3))
y = x @ [1.0, -2.0, 0.5] + random.normal(scale=0.1, size=400)
train, validation = slice(300), slice(300, None)

weights = np.zeros(3)
with mlflow.start_run():
    mlflow.log_params(vars(args))
    for epoch in range(args.epochs):
        weights -= args.lr * 2 * x[train].T @ (x[train] @ weights - y[train]) / 300
        mlflow.log_metric("val_loss", np.mean((x[validation] @ weights - y[validation]) ** 2), step=epoch)
