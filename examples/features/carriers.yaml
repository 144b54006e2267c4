# Each carrier's monthly rate of late deliveries. Each value is available from the day it was published.
# New values arrive as events on the topic carrier-figures.
description: How often a carrier's parcels are late
dataset: carriers
topic: carrier-figures
keys: [carrier]
time: until
available_at: published
features:
  - late_share
  - { name: late_share_year, value: late_share, aggregation: mean, window: 365d }
  - { name: is_large, value: parcels > 10, type: boolean }
