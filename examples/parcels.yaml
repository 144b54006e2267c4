# Predicts whether a parcel is late from examples/parcels.csv, imported as parcels. 'oml train --template parcels --target late' writes
# such a file for any dataset.
model: parcels-late
dataset: parcels
input_features: all
output_features:
  - { name: late, type: binary }
