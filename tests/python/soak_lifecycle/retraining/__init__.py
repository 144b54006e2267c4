"""`scripts/soak lifecycle --table`: replays real tables through continuous training."""
