# What new rows of examples/parcels.csv are expected to be: oml dataset expect parcels --set examples/parcels-expected.yaml
columns:
  carrier: { values: [Harbour, Rapid, Nordpost, Kite] }
  weight_kg: { missing: 0.01, min: 0, max: 31.5, strict: true }   # the heaviest that a carrier takes
  distance_km: { missing: 0, min: 0, max: 3000 }
conditions:
  - express = 0 or weight_kg < 25                                 # heavy parcels don't go by express
min_rows: 20
warn: [new_column, missing_values]
