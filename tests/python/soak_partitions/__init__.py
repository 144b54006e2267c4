"""`scripts/soak partitions`: records a history under network faults and checks it. Needs only the standard library."""
