# Secure aggregation is the default (docs/guides/federated/security.md). These settings halve its uploads. To try them without devices, use this
# file as the job of a simulation such as examples/federated/simulate-fashion.yaml.
name: fashion-secret
model: { start: fashion-start, register_as: fashion-phones }

cohort:
  size: 20
  overprovision: 1.2
  quorum: 15
  # Devices can train until four protocol steps before the deadline.
  deadline_seconds: 300

# Updates are weighted by example count, up to this cap. 24 devices · 1,000 · 65,536 levels fit into 32 bits.
work: { epochs: 1, batch: 10, learning_rate: 0.05, max_examples: 1000 }

secure:
  enabled: true
  # How long a protocol step waits for unresponsive devices.
  step_seconds: 20
  # The fraction of starting devices that must send an update. Otherwise the round fails and nothing is revealed.
  threshold: 0.67
  # A weight's change in one round is clipped to this value.
  value_range: 1
  levels: 65536

evaluation: { dataset: fashion, split: test }
stop: { rounds: 40 }
