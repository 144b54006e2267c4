"""The differential test of default training: `scripts/soak tables`."""
