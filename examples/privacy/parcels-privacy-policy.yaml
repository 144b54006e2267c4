# The budget of a private copy of examples/parcels.csv, and what its owner declares to be public.
epsilon: 5
delta: 0.0001
rows: 400
columns:
  ordered: { from: 2025-01-01, to: 2026-01-01 }
  carrier: { values: [Harbour, Kite, Nordpost, Rapid] }
  weight_kg: { min: 0, max: 10 }
  distance_km: { min: 0, max: 1000 }
