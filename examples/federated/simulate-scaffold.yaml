# Devices with images of two classes each. Some devices are offline, and some never respond.
job: federated-scaffold.yaml
data:
  type: files
  images: /usr/share/datasets/fashion-mnist/train-images-idx3-ubyte.gz
  classes: /usr/share/datasets/fashion-mnist/train-labels-idx1-ubyte.gz
devices: 100
partition: { type: shards, pieces: 2 }
availability: 0.7
drop_out: 0.05
