name: spots
model: { start: spots@1, register_as: spots-of-devices, graph: true }
cohort: { size: 3, quorum: 3, overprovision: 1, deadline_seconds: 600 }
work: { epochs: 1, batch: 2, learning_rate: 0.1 }
secure: { enabled: true }
stop: { rounds: 1 }
