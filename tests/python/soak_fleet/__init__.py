"""Three months of a federated fleet on a real table: `scripts/soak fleet`."""
