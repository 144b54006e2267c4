# Devices train on their own images; the server averages their updates (FedAvg). Real devices need only
# this file. To simulate devices: oml federated-job simulate examples/federated/simulate-fashion.yaml
name: fashion-phones
model: { start: fashion-start, register_as: fashion-phones }

cohort:
  size: 10
  # No over-selection and no dropouts, so the same devices give bit-identical weights. For phones that drop out, use 1.3 and 8.
  overprovision: 1
  quorum: 10
  deadline_seconds: 120

work: { epochs: 1, batch: 10, learning_rate: 0.05 }

evaluation: { dataset: fashion, split: test }

stop:
  rounds: 60
  when: [accuracy >= 0.85]

# Seeds the order in which devices process their examples.
seed: 1
