# Online learning from the events of the topic deliveries. The dataset defines the columns and their scaling; a version is registered
# every 1,000 events.
model: parcels-live
dataset: parcels
online: { topic: deliveries, version_every: 1000 }
input_features: all
output_features:
  - { name: late, type: binary }
