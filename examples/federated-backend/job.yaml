# Three rounds of secure aggregation with 50 phones. Train ../federated/parcels-start.yaml first.
name: parcels-phones
model: { start: parcels-start, register_as: parcels-phones }
cohort: { size: 50, quorum: 50, overprovision: 1, deadline_seconds: 600 }
work: { steps: 5, batch: 0, learning_rate: 0.1, max_examples: 100 }
stop: { rounds: 3 }
seed: 1
