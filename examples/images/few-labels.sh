#!/usr/bin/env bash
# An encoder learns from images without labels, becomes a feature view, and helps a linear model that has a thousand labels.
#   bash examples/images/few-labels.sh [FOLDER]
# FOLDER has the IDX files of Fashion-MNIST; by default, that of Debian's package dataset-fashion-mnist. A cluster must run (oml up).
set -euo pipefail
data=${1:-/usr/share/datasets/fashion-mnist}
here=$(dirname "$0")

oml dataset import fashion "$data"/train-images-idx3-ubyte*
oml train "$here/fashion-code.yaml" --follow
oml feature-view create fashion-code "$here/fashion-code-view.yaml"

# 1,000 labeled images for training, 9,000 for evaluation. Under their original name, t10k, all would go to the test split.
few=$(mktemp -d)
trap 'rm -r "$few"' EXIT
for file in "$data"/t10k-*-ubyte*; do
    cp "$file" "$few/few-${file##*/t10k-}"
done
oml dataset import fashion-few "$few"/* --validation 0 --test 0.9
oml train "$here/fashion-pixels.yaml" --follow
oml train "$here/fashion-few.yaml" --follow
