# The server learns the sum of the devices' updates and none of them alone: docs/guides/federated/security.md. To try it without devices, name this file as
# the job of a simulation such as examples/simulate-fashion.yaml.
name: fashion-secret
model: { start: fashion-start, register_as: fashion-phones }

cohort:
  size: 20
  overprovision: 1.2
  quorum: 15
  # Devices have the time until four steps before it to train.
  deadline_seconds: 300

# An update counts by its examples, up to so many. 24 devices · 1,000 · 65,536 levels fit into 32 bits.
work: { epochs: 1, batch: 10, learning_rate: 0.05, max_examples: 1000 }

secure:
  enabled: true
  # A step waits so long for devices that are gone.
  step_seconds: 20
  # Of the devices that began, so many must send their update: else the round fails, and nothing is revealed.
  threshold: 0.67
  # A change of a weight by more than this in one round is cut.
  value_range: 1
  levels: 65536

evaluation: { dataset: fashion, split: test }
stop: { rounds: 40 }
