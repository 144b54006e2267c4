# How often each carrier was late, month by month, each figure from the day on which it was published.
# New figures come as events of the topic carrier-figures.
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
