# Five rounds of federated averaging. Real devices need only this job.
name: parcels-depots
model: { start: parcels-start, register_as: parcels-federated }
cohort: { size: 10, quorum: 10, overprovision: 1 }
work: { epochs: 5, batch: 10, learning_rate: 0.1 }
evaluation: { dataset: parcels, split: test }
stop: { rounds: 5 }
