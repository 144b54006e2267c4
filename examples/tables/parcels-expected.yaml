# Expectations for new rows of examples/parcels.csv: oml dataset expect parcels --set examples/tables/parcels-expected.yaml
columns:
  carrier: { values: [Harbour, Rapid, Nordpost, Kite] }
  weight_kg: { missing: 0.01, min: 0, max: 31.5, strict: true }   # the carriers' weight limit
  distance_km: { missing: 0, min: 0, max: 3000 }
conditions:
  - express = 0 or weight_kg < 25                                 # heavy parcels don't go by express
min_rows: 20
warn: [new_column, missing_values]
