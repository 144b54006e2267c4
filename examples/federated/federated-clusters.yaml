# Clustered federated learning for two kinds of devices that label the same data differently. Each device trains the better fitting of two
# models. Both start from the global model of federated-fashion.yaml and are registered as fashion-groups-cluster-0 and -1.
name: fashion-groups
model: { start: fashion-phones, register_as: fashion-groups, clusters: 2 }
cohort: { size: 10, overprovision: 1, quorum: 10, deadline_seconds: 60 }
work: { epochs: 1, batch: 10, learning_rate: 0.05 }
# Progress is measured by each device's local score for its own model.
evaluation: { dataset: fashion, split: test, devices_every: 1 }
stop: { rounds: 20 }
seed: 1
