"""Measures federated jobs on real tables."""
