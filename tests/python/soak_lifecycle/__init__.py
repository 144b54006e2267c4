"""`scripts/soak lifecycle`: checks model quality through a simulated year. Needs only the standard library."""
